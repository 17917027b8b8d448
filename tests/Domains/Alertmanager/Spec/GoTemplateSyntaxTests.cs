using System.Diagnostics;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Spec;

public sealed class GoTemplateSyntaxTests
{
    private static readonly string[] Valid =
    [
        "plain }} text { with $labels and ${1}",
        "{{ .Status | toUpper }}{{- .Receiver -}} {{-3}} {{ 1e+3 }}",
        "{{ if eq .Status \"}}\" }}a{{ else if .Receiver }}b{{ else }}c{{ end }}",
        "{{ range $i, $alert := .Alerts }}{{ $i }}{{ $alert.Labels.job }}{{ $.Status }}{{ break }}{{ else }}none{{ end }}",
        "{{with .Status}}a{{else with .Receiver}}b{{end}}",
        "{{/* {{ end }} \" */}}{{- /* two\nlines */ -}}",
        "{{ `raw \" }}\n{{` }}{{ '\"' }}{{ '\\'' }}{{ \"\\\\\" }}",
        "{{ define \"a\" }}x{{ end }}{{ block \"b\" . }}y{{ end }}{{ template \"a\" . }}",
        "{{ $größe := 1 }}{{ $größe = 2 }}{{ $größe }}{{ .end }}{{ .Labels.if }}",
        "{{ if(eq (len .Alerts)\n 1) }}{{ (index .Alerts 0).Status }}{{ end\n-}}",
    ];

    private static readonly string[] Invalid =
    [
        "{{ end }}",
        "{{ else }}",
        "{{ if .Status }}",
        "{{ if }}{{ end }}",
        "{{ if .Status }}{{ else }}{{ else }}{{ end }}",
        "{{ range .Alerts }}{{ end range }}",
        "{{ .Status }",
        "{{ .Status",
        "{{{ .Status }}}",
        "{{ }}",
        "{{ \"open }}",
        "{{ (len .Alerts }}",
        "{{ len .Alerts) }}",
        "{{ .Labels[\"job\"] }}",
        "{{ if .Status != \"firing\" }}{{ end }}",
        "{{ $labels.instance }}",
        "{{/* open }}",
        "{{ /* spaced */ }}",
        "{{ template \u201Cname\u201D . }}",
    ];

    public static TheoryData<string, bool> Templates =>
        [.. Valid.Select(template => (template, true)), .. Invalid.Select(template => (template, false))];

    [Theory]
    [MemberData(nameof(Templates))]
    public void Only_invalid_templates_have_an_error(string template, bool isValid) =>
        Assert.Equal(isValid, GoTemplateSyntax.FindError(template) is null);

    [Fact]
    public void Flux_variable_in_an_action_is_accepted() =>
        Assert.Null(GoTemplateSyntax.FindError("{{ if gt (len .Alerts) ${MAX:=5} }}{{ end }}"));

    /// <summary>amtool parses template files, so it can confirm each example.</summary>
    [Theory]
    [Tier(Tier.Test)]
    [MemberData(nameof(Templates))]
    public async Task Amtool_agrees_with_the_examples(string template, bool isValid)
    {
        var cancellation = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            var configuration = Path.Combine(folder.FullName, "alertmanager.yaml");
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "example.tmpl"), template, cancellation);
            await File.WriteAllTextAsync(configuration, $"{AlertmanagerTestStates.Base}templates: [example.tmpl]\n", cancellation);
            var amtool = Path.Combine(Binaries.Folder, "alertmanager", Binaries.Alertmanager(Binaries.Newest), "amtool");
            using var process = Process.Start(
                new ProcessStartInfo(amtool, ["check-config", configuration])
                {
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            )!;
            var output = await process.StandardOutput.ReadToEndAsync(cancellation);
            await process.WaitForExitAsync(cancellation);

            Assert.True(isValid == (process.ExitCode == 0), output);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
