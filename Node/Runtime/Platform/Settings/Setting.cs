using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text;
using Wetware.Core.Text;

namespace Wetware.Host.Platform.Settings;

/// <summary>
/// An option that can be given as text: its name, its help, and how its value is parsed, checked and written. A property with a <see
/// cref="SettingAttribute"/> automatically has a flag, an environment variable and a key in the configuration file.
/// </summary>
internal sealed class Setting
{
    private readonly PropertyInfo[] _path;
    private readonly SettingAttribute _attribute;
    private readonly Type _type;

    private Setting(PropertyInfo[] path, SettingAttribute attribute)
    {
        _path = path;
        _attribute = attribute;
        _type = path[^1].PropertyType;
        Property = string.Join('.', path.Select(static step => step.Name));
        Name = Dashed(path);
        Kind =
            _type == typeof(bool) ? SettingKind.Flag
            : _type == typeof(IReadOnlyList<string>) ? SettingKind.List
            : _type == typeof(IReadOnlyDictionary<string, string>) ? SettingKind.Map
            : SettingKind.Single;
    }

    /// <summary>The name of the property.</summary>
    public string Property { get; }

    /// <summary>
    /// The setting's name in configuration files, such as <c>join-timeout</c>. The command-line flag is this name after two dashes.
    /// </summary>
    public string Name { get; }

    public SettingKind Kind { get; }

    public string Help => _attribute.Help;

    /// <inheritdoc cref="SettingAttribute.IsSecret"/>
    public bool IsSecret => _attribute.IsSecret;

    /// <summary>Short aliases of the command-line flag.</summary>
    public IReadOnlyList<string> Aliases => _attribute.Aliases;

    /// <summary>The value that the flag implies when it is given without one; null if a value is required.</summary>
    public string? Bare => _attribute.Bare;

    /// <summary>The placeholder for the value in help texts.</summary>
    public string Value =>
        _attribute.Value
        ?? (
            Kind == SettingKind.Map ? "key=value"
            : Kind == SettingKind.Flag ? "true or false"
            : (Nullable.GetUnderlyingType(_type) ?? _type) == typeof(TimeSpan) ? "duration"
            : IsSize ? "bytes"
            : _type == typeof(string) ? "text"
            : "number"
        );

    private bool IsSize => _type != typeof(string) && Property.Contains("Bytes", StringComparison.Ordinal);

    /// <summary>The allowed values, such as "from 1s to 1h"; empty if there is no limit.</summary>
    public string Range =>
        (_attribute.Min, _attribute.Max) switch
        {
            (null, null) => "",
            ({ } min, null) => $"at least {min}",
            (null, { } max) => $"at most {max}",
            var (min, max) => $"from {min} to {max}",
        };

    /// <summary>All settings of an options record, in the order of its properties, including those of nested records.</summary>
    public static IReadOnlyList<Setting> Of([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] Type options) =>
        [.. Find(options, [])];

    /// <summary>The settings of one nested options record. This is faster than listing all settings.</summary>
    public static IReadOnlyList<Setting> Of(PropertyInfo nested) =>
        [.. Find(nested.GetCustomAttribute<SettingsAttribute>()!.Record, [nested])];

    /// <summary>Whether two names mean the same setting. Dashes, underscores, colons and case are ignored.</summary>
    public static bool IsSame(string one, string other) => Plain(one) == Plain(other);

    /// <summary>Splits the text of a list, as in an environment variable.</summary>
    public static string[] Split(string text) => ListText.Split(text);

    /// <summary>Parses the texts of a value.</summary>
    /// <param name="texts">The texts: a single one unless the setting is a list.</param>
    /// <param name="value">The parsed value. It is meaningful only if the method returns null.</param>
    /// <returns>Why the texts are invalid, as a phrase that follows the name of the setting in a message; null if they are valid.</returns>
    public string? Read(IReadOnlyList<string> texts, out object? value)
    {
        value = null;
        if (Kind == SettingKind.List)
        {
            value = texts;
            return null;
        }

        if (Kind == SettingKind.Map)
        {
            return ReadMap(texts, out value);
        }

        if (IsSecret)
        {
            value = string.Join(',', texts);
            return null;
        }

        if (texts.Count != 1)
        {
            return "takes one value";
        }

        try
        {
            var isRate =
                Property.EndsWith("PerSecond", StringComparison.Ordinal) && texts[0].EndsWith("/s", StringComparison.OrdinalIgnoreCase);
            value = SettingText.Read(_type, isRate ? texts[0][..^2] : texts[0], IsSize);
            return Refuse(value);
        }
        catch (ValueException failure)
        {
            return $"takes {Expected()}, not '{texts[0]}'{failure.Advice}";
        }
    }

    /// <summary>
    /// Sets the property of an options record in place. So no other code may have a reference to the record or to a nested one.
    /// </summary>
    public void Set(object options, object? value) => _path[^1].SetValue(Owner(options), value);

    /// <summary>The value as text, with one text per entry of a list.</summary>
    public IReadOnlyList<string> Write(object options) =>
        Get(options) switch
        {
            null => [],
            IReadOnlyList<string> list => list,
            IReadOnlyDictionary<string, string> map => [.. map.Select(static pair => $"{pair.Key}={pair.Value}")],
            var value => [SettingText.Format(value, IsSize)],
        };

    /// <summary>Why this setting's value in an options record is outside the allowed range; null if it is within it.</summary>
    public string? Check(object options) =>
        (_attribute.Min ?? _attribute.Max) is not null && Get(options) is { } value && Refuse(value) is { } why
            ? $"{Property} {why}"
            : null;

    private static IEnumerable<Setting> Find(
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] Type options,
        PropertyInfo[] above
    )
    {
        var properties = options.GetProperties(BindingFlags.Public | BindingFlags.Instance);
        var inherited = Array.FindAll(properties, property => property.DeclaringType != property.ReflectedType);
        foreach (var property in inherited.Union(properties))
        {
            PropertyInfo[] path = [.. above, property];
            if (property.GetCustomAttribute<SettingAttribute>(inherit: false) is { } attribute)
            {
                yield return new Setting(path, attribute);
            }
            else if (property.GetCustomAttribute<SettingsAttribute>(inherit: false) is { } nested)
            {
                foreach (var inner in Find(nested.Record, path))
                {
                    yield return inner;
                }
            }
        }
    }

    private static string Dashed(IEnumerable<PropertyInfo> path)
    {
        var name = new StringBuilder();
        foreach (var letter in string.Concat(path.Select(static step => step.Name)))
        {
            name.Append(char.IsAsciiLetterUpper(letter) && name.Length > 0 ? "-" : "").Append(char.ToLowerInvariant(letter));
        }

        return name.ToString();
    }

    private static string Plain(string name)
    {
        var plain = new StringBuilder(name.Length);
        foreach (var letter in name)
        {
            plain.Append(char.ToUpperInvariant(letter), char.IsLetterOrDigit(letter) ? 1 : 0);
        }

        return plain.ToString();
    }

    private static string? ReadMap(IReadOnlyList<string> texts, out object? value)
    {
        var map = new Dictionary<string, string>(StringComparer.Ordinal);
        value = map;
        foreach (var text in texts)
        {
            var equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0)
            {
                return $"requires key=value, not '{text}'";
            }

            var key = text[..equals];
            var entry = text[(equals + 1)..];
            if (!map.TryAdd(key, entry) && map[key] != entry)
            {
                return $"gives '{key}' two values: '{map[key]}' and '{entry}'";
            }
        }

        return null;
    }

    private object Owner(object options) => _path[..^1].Aggregate(options, static (owner, step) => step.GetValue(owner)!);

    private object? Get(object options) => _path[^1].GetValue(Owner(options));

    private string Expected()
    {
        var type = Nullable.GetUnderlyingType(_type) ?? _type;
        var range = Range.Length > 0 ? $" ({Range})" : "";
        return type == typeof(bool) ? "true or false"
            : type == typeof(TimeSpan) ? $"a duration such as 500ms, 30s or 1h30m{range}"
            : type.IsEnum ? string.Join(", ", Enum.GetNames(type)).ToLowerInvariant()
            : IsSize ? $"a number of bytes such as 4096, 10MB or 64MiB{range}"
            : $"a whole number{range}";
    }

    private string? Refuse(object value)
    {
        var isLow = _attribute.Min is { } min && ((IComparable)value).CompareTo(SettingText.Parse(_type, min)) < 0;
        var isHigh = _attribute.Max is { } max && ((IComparable)value).CompareTo(SettingText.Parse(_type, max)) > 0;
        return isLow || isHigh ? $"must be {Range}, not {SettingText.Format(value, IsSize)}" : null;
    }
}
