using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Operator.Tests.Configuration;

/// <summary>The configuration file accepts more YAML forms than a manifest does. Existing installations depend on these forms.</summary>
public sealed class ConfigurationSyntaxTests : IDisposable
{
    private const string Repositories = "\nrepositories: [{name: a, url: /tmp/a}]\n";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("configuration-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("'12'", 12)]
    [InlineData("+12", 12)]
    [InlineData("012", 10)]
    [InlineData("0x12", 18)]
    [InlineData("0b11", 3)]
    [InlineData("1_000", 1000)]
    [InlineData("1:30", 90)]
    [InlineData("!!int 12", 12)]
    [InlineData("!!str 12", 12)]
    [InlineData("", 20)]
    [InlineData("~", 20)]
    [InlineData("null", 20)]
    public void Integer_accepts_the_forms_of_YAML_1_1(string text, int expected) =>
        Assert.Equal(expected, Read($"limits:\n  clustersChangedAtOnce: {text}{Repositories}").Limits.ClustersChangedAtOnce);

    [Theory]
    [InlineData("yes", true)]
    [InlineData("oN", true)]
    [InlineData("'true'", true)]
    [InlineData("!!bool true", true)]
    [InlineData("N", false)]
    [InlineData("off", false)]
    [InlineData("", null)]
    public void Boolean_accepts_the_forms_of_YAML_1_1(string text, bool? expected) =>
        Assert.Equal(expected, Read($"leaderElection:\n  enabled: {text}{Repositories}").LeaderElection.Enabled);

    [Theory]
    [InlineData("JSON")]
    [InlineData("'Json'")]
    [InlineData("1")]
    public void Choice_ignores_case_and_accepts_its_number(string text) =>
        Assert.Equal(LogFormat.Json, Read($"logging:\n  format: {text}{Repositories}").Logging.Format);

    [Theory]
    [InlineData("010", "010")]
    [InlineData("on", "on")]
    [InlineData("1e3", "1e3")]
    [InlineData("'null'", "null")]
    [InlineData("!!str 12", "12")]
    [InlineData(">-\n  folded", "folded")]
    [InlineData("a # \u202B comment", "a")]
    [InlineData("null", "default")]
    public void String_keeps_its_text(string text, string expected) =>
        Assert.Equal(expected, Read($"operatorId: {text}{Repositories}").OperatorId);

    [Theory]
    [InlineData("\uFEFFoperatorId: a" + Repositories)]
    [InlineData("%YAML 1.1\n---\noperatorId: a" + Repositories + "...\n# The end.\n")]
    [InlineData("operatorId: a\r\nrepositories:\r\n- !!map {name: a, url: /tmp/a}\r\n")]
    [InlineData("{\"operatorId\":\"a\",\"repositories\":[{\"name\":\"a\",\"url\":\"\\/tmp\\/a\"}]}")]
    [InlineData("operatorId: &id a\nrepositories: [{name: *id, url: /tmp/a}]")]
    [InlineData("operatorId: a\ntiming:\nhttp: ~\netcd:\nshard: {}\nnamespaces:" + Repositories)]
    public void File_accepts_the_forms_that_editors_and_generators_write(string text)
    {
        var configuration = Read(text);

        Assert.Equal(("a", "a"), (configuration.OperatorId, Assert.Single(configuration.Repositories).Name));
    }

    [Fact]
    public void Alias_shares_a_section_between_repositories()
    {
        var configuration = Read(
            "repositories:\n- {name: a, url: /tmp/a, limits: &limits {maxFiles: 7}}\n- {name: b, url: /tmp/b, limits: *limits}"
        );

        Assert.Equal([7, 7], configuration.Repositories.Select(repository => repository.Limits.MaxFiles));
    }

    [Theory]
    [InlineData("operatorId: a\n---\noperatorId: b", 2)]
    [InlineData("\noperatorId: !secret a", 2)]
    [InlineData("\noperatorId: *missing", 2)]
    [InlineData("\noperatorId: {{ .Values.id }}", 2)]
    [InlineData("\n<<: 5", 2)]
    [InlineData("\n'': 5", 2)]
    [InlineData("\nmodules: []", 2)]
    [InlineData("\nfile: other.yaml", 2)]
    [InlineData("\nnamespaces: ''", 2)]
    [InlineData("etcd:\n  tls: maybe", 2)]
    [InlineData("limits:\n  clustersChangedAtOnce: ''", 2)]
    [InlineData("limits:\n  clustersChangedAtOnce: 99999999999", 2)]
    public void Invalid_YAML_form_is_reported_with_its_line(string text, int line)
    {
        var errors = Assert.Throws<ConfigurationException>(() => Read(text + Repositories)).Errors;

        Assert.Contains($"config.yaml:{line}:", errors[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Merge_key_copies_the_options_of_another_repository()
    {
        var configuration = Read("repositories:\n- &first {name: a, url: /tmp/a, interval: 5m}\n- {<<: *first, name: b, url: /tmp/b}");

        Assert.Equal(("b", TimeSpan.FromMinutes(5)), (configuration.Repositories[1].Name, configuration.Repositories[1].Interval));
    }

    [Fact]
    public void All_type_errors_and_empty_list_entries_are_reported_with_their_lines()
    {
        var errors = Assert.Throws<ConfigurationException>(() => Read("limts: {}\nnamespaces: [a, ~]\ntiming: {grace: soon}")).Errors;

        Assert.Equal(["1", "2", "3"], errors.Select(error => error.Split(':')[1]));
    }

    private OperatorConfiguration Read(string text)
    {
        var path = Path.Combine(_folder.FullName, "config.yaml");
        File.WriteAllText(path, text);
        return ConfigurationReader.Read(path, _ => null, _ => { });
    }
}
