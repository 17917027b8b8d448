using System.Collections;

namespace GitOpsOperator.Specs.Configuration;

/// <summary>
/// A node in the YAML configuration of a program such as Prometheus or Alertmanager. Mappings keep their keys in insertion order.
/// </summary>
public abstract class ConfigNode
{
    public static implicit operator ConfigNode(string text) => new ConfigScalar(text, isText: true);

    public static implicit operator ConfigNode(bool value) => new ConfigScalar(value ? "true" : "false", isText: false);

    public static implicit operator ConfigNode(long value) => new ConfigScalar(value.ToString(CultureInfo.InvariantCulture), isText: false);

    public static implicit operator ConfigNode(double value) =>
        new ConfigScalar(value.ToString("R", CultureInfo.InvariantCulture), isText: false);
}

/// <param name="isText">True if the value is a string, even if it looks like a number or a boolean.</param>
public sealed class ConfigScalar(string text, bool isText) : ConfigNode
{
    public string Text { get; } = text;

    public bool IsText { get; } = isText;
}

public sealed class ConfigSequence : ConfigNode, IEnumerable<ConfigNode>
{
    private readonly List<ConfigNode> _items = [];

    public ConfigSequence() { }

    public ConfigSequence(IEnumerable<ConfigNode> items) => _items.AddRange(items);

    public int Count => _items.Count;

    public static ConfigSequence FromTexts(IEnumerable<string> texts) => new(texts.Select(text => (ConfigNode)text));

    public void Add(ConfigNode item) => _items.Add(item);

    public void AddRange(IEnumerable<ConfigNode> items) => _items.AddRange(items);

    public IEnumerator<ConfigNode> GetEnumerator() => _items.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}

public sealed class ConfigMapping : ConfigNode, IEnumerable<KeyValuePair<string, ConfigNode>>
{
    private readonly List<KeyValuePair<string, ConfigNode>> _entries = [];

    public int Count => _entries.Count;

    public ConfigNode? this[string key] => _entries.Find(entry => entry.Key == key).Value;

    public static ConfigMapping FromTexts(IEnumerable<KeyValuePair<string, string>> texts)
    {
        var mapping = new ConfigMapping();
        foreach (var (key, text) in texts)
        {
            mapping.Add(key, text);
        }

        return mapping;
    }

    public void Add(string key, ConfigNode value) => _entries.Add(new(key, value));

    /// <summary>Returns a copy with a new value for the key. An existing key keeps its position, and a new key is appended.</summary>
    public ConfigMapping With(string key, ConfigNode value)
    {
        var copy = new ConfigMapping();
        foreach (var (existingKey, existingValue) in _entries)
        {
            copy.Add(existingKey, existingKey == key ? value : existingValue);
        }

        if (this[key] is null)
        {
            copy.Add(key, value);
        }

        return copy;
    }

    public ConfigMapping Without(string key)
    {
        var copy = new ConfigMapping();
        copy._entries.AddRange(_entries.Where(entry => entry.Key != key));
        return copy;
    }

    public IEnumerator<KeyValuePair<string, ConfigNode>> GetEnumerator() => _entries.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
