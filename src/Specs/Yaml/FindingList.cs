namespace GitOpsOperator.Specs.Yaml;

/// <summary>Collects what is wrong in one document. The subject is known only at the end, so it is put on all of them together.</summary>
public sealed class FindingList
{
    /// <summary>As SOPS begins each value that it has encrypted.</summary>
    private const string Encrypted = "ENC[AES256_GCM,";

    private readonly List<Finding> _findings = [];

    public bool HasErrors => _findings.Exists(finding => finding.Severity == FindingSeverity.Error);

    public void Error(SourceLocation location, string field, string message, Rule rule) =>
        Add(FindingSeverity.Error, location, field, message, rule);

    /// <summary>An error about a value; where it is a template, or encrypted, that is the error.</summary>
    public void ErrorOf(YamlNode? value, SourceLocation location, string field, string message, Rule rule)
    {
        var text = (value as YamlScalar)?.Text ?? "";
        if (text.StartsWith(Encrypted, StringComparison.Ordinal))
        {
            Error(
                location,
                field,
                "is encrypted by SOPS, and this operator decrypts nothing; keep the document readable",
                DocumentRules.Encrypted
            );
        }
        else if (Template.Explain(text) is { } template)
        {
            // An unresolved Flux variable is already reported with a more specific fix.
            if (!_findings.Exists(finding => finding.Rule == DocumentRules.UnresolvedVariable.Id && finding.Location == value!.Location))
            {
                Error(location, field, template, DocumentRules.Template);
            }
        }
        else
        {
            Error(location, field, message, rule);
        }
    }

    public void Warn(SourceLocation location, string field, string message, Rule rule) =>
        Add(FindingSeverity.Warning, location, field, message, rule);

    public void Add(FindingSeverity severity, SourceLocation location, string field, string message, Rule rule) =>
        _findings.Add(new(severity, location, field, message, rule.Id));

    /// <summary>Takes over what was found elsewhere.</summary>
    public void Add(Finding finding) => _findings.Add(finding);

    public void Clear() => _findings.Clear();

    /// <summary>Points all findings to one location.</summary>
    public void MoveTo(SourceLocation location)
    {
        for (var index = 0; index < _findings.Count; index++)
        {
            _findings[index] = _findings[index] with { Location = location };
        }
    }

    /// <summary>Takes out what was found from one place to before another, both of this file.</summary>
    /// <param name="end">Null: to the end.</param>
    public FindingList Extract(SourceLocation start, SourceLocation? end)
    {
        var taken = new FindingList();
        taken._findings.AddRange(_findings.Where(IsWithin));
        _findings.RemoveAll(IsWithin);
        return taken;

        bool IsWithin(Finding finding) => Order(finding.Location, start) >= 0 && (end is not { } last || Order(finding.Location, last) < 0);

        static int Order(SourceLocation left, SourceLocation right) => (left.Line, left.Column).CompareTo((right.Line, right.Column));
    }

    public IEnumerable<Finding> Take(ClusterKey? subject, int limit)
    {
        // Errors first where not all are shown: a warning must not push out the reason of a refusal.
        var shown = _findings.Count <= limit ? _findings : [.. _findings.OrderByDescending(finding => finding.Severity).Take(limit)];
        foreach (var finding in shown)
        {
            yield return finding with
            {
                Subject = subject,
            };
        }

        if (_findings.Count > limit)
        {
            var severity = HasErrors ? FindingSeverity.Error : FindingSeverity.Warning;
            yield return new(
                severity,
                _findings[0].Location,
                "",
                $"{_findings.Count - limit} more findings in this document are not shown; fix these first",
                DocumentRules.MoreFindings.Id,
                subject
            );
        }
    }

    /// <summary>The path of a field below another, safe to print whatever the document calls it.</summary>
    public static string Below(string path, string name)
    {
        var shown =
            name.Length > 0 && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_')
                ? name
                : $"[{Shown.Quoted(name)}]";
        return path.Length == 0 || shown[0] == '[' ? path + shown : $"{path}.{shown}";
    }
}
