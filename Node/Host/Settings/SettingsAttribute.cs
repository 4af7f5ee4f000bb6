namespace Wetware.Host.Settings;

/// <summary>Marks a nested record of options. The names of its settings start with the name of the property.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SettingsAttribute : Attribute;
