namespace Wetware.Host.Platform.Settings;

/// <summary>
/// Marks an option that can be given as text: as a flag, an environment variable, in a file, or in a configuration section. Its names are
/// derived from the property: JoinTimeout, <c>--join-timeout</c>, <c>WW_JOIN_TIMEOUT</c>, <c>join-timeout = "1m"</c>.
/// </summary>
/// <param name="help">The help text, in one or two sentences.</param>
/// <param name="aliases">Shorter flags, with their dashes.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SettingAttribute(string help, params string[] aliases) : Attribute
{
    public string Help => help;

    public IReadOnlyList<string> Aliases => aliases;

    /// <summary>The placeholder for the value in help texts; derived from the type if null.</summary>
    public string? Value { get; init; }

    /// <summary>Whether the value must never be shown. The entries of an array become one list with commas.</summary>
    public bool IsSecret { get; init; }

    /// <summary>The smallest value as text; null for no limit.</summary>
    public string? Min { get; init; }

    /// <summary>The largest value as text; null for no limit.</summary>
    public string? Max { get; init; }

    /// <summary>For a list: the value that the flag implies when it is given without one; null if a value is required.</summary>
    public string? Bare { get; init; }
}
