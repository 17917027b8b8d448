using GitOpsOperator.Sync.Rendering.Flux;
using static GitOpsOperator.Sync.Rendering.Flux.VariableProblemKind;

namespace GitOpsOperator.Sync.Tests.Rendering;

public sealed class VariableSubstitutionTests
{
    private const int OutputLimit = 2 * 1024 * 1024;

    private static readonly Dictionary<string, string> Variables = new()
    {
        ["ENV"] = "prod",
        ["LOUD"] = "PROD",
        ["HOST"] = "etcd.eu.example.org",
        ["IMAGE"] = "team/infra/etcd3",
        ["CITY"] = "älvsjö",
        ["EMOJI"] = "a😀b",
        ["SYMBOLS"] = @"*$\x",
        ["EMPTY"] = "",
        ["TWO"] = "2",
        ["MINUS_TWO"] = "-2",
        ["DOT"] = ".",
        ["TEMPLATE"] = "${ENV} $$",
    };

    [Theory]
    [InlineData("", "")]
    [InlineData("name: ${ENV}-${TWO}\n${ENV}: {}\n", "name: prod-2\nprod: {}\n")]
    [InlineData("a${EMPTY}b", "ab")]
    [InlineData("${TEMPLATE}", "${ENV} $$")]
    [InlineData("$ENV $1 {{ $labels.job }} ^a$", "$ENV $1 {{ $labels.job }} ^a$")]
    [InlineData("$${ENV} $${MISSING} $${1}", "${ENV} ${MISSING} ${1}")]
    [InlineData("$$ $$$ $$$$", "$ $$ $$")]
    [InlineData("$$${ENV}", "$prod")]
    [InlineData("$${A:=${ENV}}", "${A:=prod}")]
    [InlineData(@"\\ \/ \${ENV}", @"\\ \/ \prod")]
    public void Variables_and_dollar_escapes_are_expanded_once(string text, string expected) => AssertExpands(text, expected);

    [Theory]
    [InlineData("${#ENV} ${#EMPTY} ${#CITY}", "4 0 8")]
    [InlineData("${ENV^} ${ENV^^} ${LOUD,} ${LOUD,,}", "Prod PROD pROD prod")]
    [InlineData("${CITY^} ${CITY^^}", "Älvsjö ÄLVSJÖ")]
    [InlineData("${EMPTY^}${EMPTY,}", "")]
    [InlineData("${ENV^,} ${LOUD,^}", "prod PROD")]
    public void Length_and_case_operators_match_Flux(string text, string expected) => AssertExpands(text, expected);

    [Theory]
    [InlineData("${HOST:5}", "eu.example.org")]
    [InlineData("${HOST:5:2}", "eu")]
    [InlineData("${HOST:5::2}", "eu")]
    [InlineData("${ENV:1:0}", "")]
    [InlineData("${ENV:9}${ENV:9:1}", "")]
    [InlineData("${ENV:2:9223372036854775807}", "od")]
    [InlineData("${ENV:${MINUS_TWO}} ${TWO:${MINUS_TWO}}", "od 2")]
    [InlineData("${ENV:0:${TWO}}", "pr")]
    [InlineData("${ENV: -2} ${ENV:x} ${ENV:1:x} ${ENV:99999999999999999999}", "prod prod prod prod")]
    [InlineData("${CITY:2:3}", "lvs")]
    public void Substring_counts_bytes_and_ignores_arguments_that_are_not_numbers(string text, string expected) =>
        AssertExpands(text, expected);

    [Theory]
    [InlineData("${HOST#*.} ${HOST##*.}", "eu.example.org org")]
    [InlineData("${HOST%.*} ${HOST%%.*}", "etcd.eu.example etcd")]
    [InlineData("${IMAGE##*/} ${IMAGE%/*} ${IMAGE#t*3}", "etcd3 team/infra ")]
    [InlineData("${ENV#pr} ${ENV%od} ${ENV#od} ${ENV%pr} ${ENV#prods}", "od pr prod prod prod")]
    [InlineData("${ENV#??} ${EMOJI%??}", "od a")]
    [InlineData("${ENV#*} ${ENV##*}", "rod ")]
    [InlineData("${ENV#[a-z]} ${ENV#[^a-z]} ${ENV#[xp][^x]} ${ENV#[a-c]}", "rod prod od prod")]
    [InlineData(@"${SYMBOLS#\*} ${SYMBOLS#[*]} ${ENV#\*}", @"$\x $\x prod")]
    [InlineData(@"${ENV#[p} ${ENV#[]p]} ${ENV#[p-]} ${ENV#p\}", "prod prod prod prod")]
    [InlineData("${IMAGE%[0-9]}", "team/infra/etcd3")]
    [InlineData("${ENV#${EMPTY}} ${EMPTY##*}", "prod ")]
    public void Prefix_and_suffix_removal_matches_Flux(string text, string expected) => AssertExpands(text, expected);

    [Theory]
    [InlineData("${HOST/./-} ${HOST//./-}", "etcd-eu.example.org etcd-eu-example-org")]
    [InlineData("${HOST/./} ${HOST//./}", "etcdeu.example.org etcdeuexampleorg")]
    [InlineData("${ENV/#p/P} ${ENV/%d/D} ${ENV/#d/D} ${ENV/%p/P}", "Prod proD prod prod")]
    [InlineData("${ENV/#p/} ${ENV/%d/} ${ENV/#p/${EMPTY}}", "prod prod rod")]
    [InlineData("${ENV/p*/x} ${ENV//?/x}", "prod prod")]
    [InlineData(@"${IMAGE//\//-} ${ENV/o/\/} ${ENV/o/a/b}", "team-infra-etcd3 pr/d pra/bd")]
    [InlineData(@"${SYMBOLS/$$\\/-} ${ENV/o/$$}", "*-x pr$d")]
    [InlineData("${HOST//${DOT}/${TWO}}", "etcd2eu2example2org")]
    [InlineData("${EMOJI//${EMPTY}/-} ${ENV/${EMPTY}/-}", "-a-😀-b- -prod")]
    public void Replacement_searches_for_literal_text(string text, string expected) => AssertExpands(text, expected);

    [Theory]
    [InlineData("=")]
    [InlineData(":=")]
    [InlineData(":-")]
    [InlineData(":+")]
    [InlineData(":?")]
    public void Default_applies_if_empty_or_undefined_and_is_reported_only_if_undefined(string symbol)
    {
        AssertExpands("${ENV" + symbol + "dev}", "prod");
        AssertExpands("${EMPTY" + symbol + "dev}", "dev");
        var expression = "${MISSING" + symbol + "dev}";
        AssertExpands(expression, "dev", new VariableProblem(DefaultUsed, "MISSING", expression));
    }

    [Theory]
    [InlineData("${A:=}", "")]
    [InlineData("${A:=http://b:80/c d}", "http://b:80/c d")]
    [InlineData("${A:=x-${ENV^^}-${TWO}}", "x-PROD-2")]
    [InlineData(@"${A:=$$\/}", @"$$\/")]
    [InlineData("${A:=${1}}", "${1}")]
    public void Default_mixes_text_and_expressions_without_escapes(string text, string expected) =>
        AssertExpands(text, expected, new VariableProblem(DefaultUsed, "A", text));

    [Fact]
    public void Unused_default_reports_nothing() => AssertExpands("${ENV:=${MISSING}}", "prod");

    [Fact]
    public void Default_does_not_define_the_variable() =>
        AssertExpands("${A:=x} ${A}", "x ${A}", new(DefaultUsed, "A", "${A:=x}"), new(Undefined, "A", "${A}"));

    [Fact]
    public void Undefined_variable_in_a_default_stays_in_the_text() =>
        AssertExpands("${A:=x${B}}", "x${B}", new(DefaultUsed, "A", "${A:=x${B}}"), new(Undefined, "B", "${B}"));

    [Theory]
    [InlineData("${env}", "env")]
    [InlineData("${1st}", "1st")]
    [InlineData("${#A}", "A")]
    [InlineData("${A^^}", "A")]
    [InlineData("${A:1:2}", "A")]
    [InlineData("${A%%.*}", "A")]
    [InlineData(@"${A//\//${ENV}}", "A")]
    public void Undefined_variable_stays_unchanged_and_is_reported_once(string expression, string name) =>
        AssertExpands(
            expression + " ${ENV} " + expression,
            expression + " prod " + expression,
            new VariableProblem(Undefined, name, expression)
        );

    [Theory]
    [InlineData("${ENV:${A}}")]
    [InlineData("${ENV/o/${A}}")]
    [InlineData("${ENV#${EMPTY:=${A}}}")]
    public void Undefined_argument_keeps_the_whole_expression(string text) =>
        AssertExpands(text, text, new VariableProblem(Undefined, "A", "${A}"));

    [Fact]
    public void Numbered_capture_groups_stay_even_if_the_lookup_defines_them()
    {
        var result = VariableSubstitution.Apply("${0}${1}:${12} ${A}", _ => "x");

        Assert.Equal("${0}${1}:${12} x", result.Text);
        Assert.Empty(result.Problems);
    }

    [Theory]
    [InlineData("regex: (?P<port>.+)\nreplacement: ${port}")]
    [InlineData("replacement: ${port}\nregex: (?<port>.+)")]
    public void Named_capture_group_stays_and_is_not_reported(string text) => AssertExpands(text, text);

    [Fact]
    public void Defined_variable_wins_over_a_named_capture_group() => AssertExpands("(?P<ENV>.+) ${ENV}", "(?P<ENV>.+) prod");

    [Fact]
    public void Capture_group_with_another_name_does_not_hide_an_undefined_variable() =>
        AssertExpands("(?P<ports>.+) ${port}", "(?P<ports>.+) ${port}", new VariableProblem(Undefined, "port", "${port}"));

    [Fact]
    public void Expression_with_an_operator_is_not_a_capture_group() =>
        AssertExpands("(?<a>.) ${a^^} ${1:-x}", "(?<a>.) ${a^^} x", new(Undefined, "a", "${a^^}"), new(DefaultUsed, "1", "${1:-x}"));

    [Theory]
    [InlineData("${", "")]
    [InlineData("${}", "")]
    [InlineData("${#}", "")]
    [InlineData("${ ENV }", "")]
    [InlineData("${ENV", "ENV")]
    [InlineData("${ENV.name}", "ENV")]
    [InlineData("${ENV-dev}", "ENV")]
    [InlineData("${#ENV:1}", "ENV")]
    [InlineData("${ENV^^^}", "ENV")]
    [InlineData("${ENV:}", "ENV")]
    [InlineData("${ENV::2}", "ENV")]
    [InlineData("${ENV:1:}", "ENV")]
    [InlineData("${ENV:1:-1}", "ENV")]
    [InlineData("${CITY:1}", "CITY")]
    [InlineData("${ENV#}", "ENV")]
    [InlineData("${ENV#${DOT}x}", "ENV")]
    [InlineData("${ENV/o}", "ENV")]
    [InlineData("${ENV:=dev", "ENV")]
    [InlineData("${ENV:=${a.b}}", "ENV")]
    public void Invalid_expression_stays_unchanged_and_is_reported(string text, string name) =>
        AssertExpands(text, text, new VariableProblem(InvalidSyntax, name, text));

    [Fact]
    public void Syntax_error_quotes_one_line_and_later_variables_are_expanded() =>
        AssertExpands("a: ${ENV\nb: ${ENV}", "a: ${ENV\nb: prod", new VariableProblem(InvalidSyntax, "ENV", "${ENV"));

    [Fact]
    public void Output_limit_is_two_mebibytes_of_UTF8()
    {
        var value = new string('ä', OutputLimit / 2);

        Assert.Empty(VariableSubstitution.Apply("${A}", _ => value).Problems);
        Assert.Equal(new VariableProblem(TooLarge, "A", "${A}"), AssertTooLarge("x${A}", value));
        Assert.Equal(new VariableProblem(TooLarge, "", ""), AssertTooLarge("${A}x", value));
    }

    [Theory]
    [InlineData("${A//a/${A}}")]
    [InlineData("${A//${A##*}/${A}}")]
    public void Replacement_is_rejected_before_it_allocates_an_oversized_result(string text) =>
        AssertTooLarge(text, new string('a', 100_000));

    [Fact]
    public void Nesting_is_limited_to_32_levels()
    {
        static string Nest(int depth) => Repeat("${EMPTY:=", depth) + "x" + Repeat("}", depth);

        AssertExpands(Nest(32), "x");
        AssertTooLarge(Nest(33), "");
        Assert.InRange(AssertTooLarge(Nest(100_000), "").Expression.Length, 1, 120);
    }

    [Fact]
    public void Pattern_with_many_stars_does_not_backtrack()
    {
        var value = new string('a', 1000);

        var result = VariableSubstitution.Apply("${A##" + Repeat("*a", 100) + "b}", _ => value);

        Assert.Equal(value, result.Text);
        Assert.Empty(result.Problems);
    }

    [Fact]
    public void Work_is_limited_even_if_the_output_is_small()
    {
        var value = new string('a', 100_000);

        AssertTooLarge("${A##" + Repeat("*a", 1000) + "}", value);
        AssertTooLarge(Repeat("${#A}", 1000), value);
    }

    [Fact]
    public void Flood_of_syntax_errors_stops_the_substitution() =>
        Assert.Equal([InvalidSyntax, TooLarge], Apply(Repeat("${}", 100_000)).Problems.Select(problem => problem.Kind));

    [Fact]
    public void Random_expressions_never_throw_and_are_either_expanded_or_reported()
    {
        string[] tokens = [.. "${ENV ${CITY ${EMPTY ${A ${# ${ } } } : := / # % ^ , * ? [ ] - \\ 2 p 😀".Split(' '), "\ud83d"];
        var random = new Random(1);
        for (var i = 0; i < 20_000; i++)
        {
            var text = random.GetItems(tokens[..4], 1)[0] + string.Concat(random.GetItems(tokens, random.Next(8))) + "}";

            var result = Apply(text);

            Assert.True(result.Problems.Length > 0 || !result.Text.Contains("${ENV", StringComparison.Ordinal), text);
            Assert.All(result.Problems, problem => Assert.Contains(problem.Expression, text, StringComparison.Ordinal));
        }
    }

    private static SubstitutionResult Apply(string text) => VariableSubstitution.Apply(text, Variables.GetValueOrDefault);

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static void AssertExpands(string text, string expected, params VariableProblem[] problems)
    {
        var result = Apply(text);

        Assert.Equal(expected, result.Text);
        Assert.Equal(problems, result.Problems.ToArray());
    }

    private static VariableProblem AssertTooLarge(string text, string value)
    {
        var result = VariableSubstitution.Apply(text, _ => value);

        Assert.Equal(text, result.Text);
        var problem = Assert.Single(result.Problems);
        Assert.Equal(TooLarge, problem.Kind);
        return problem;
    }
}
