using System.Diagnostics.CodeAnalysis;

namespace Wetware.Host.Platform.Settings;

/// <summary>Marks a nested record of options. The names of its settings start with the name of the property.</summary>
/// <param name="record">The type of the property, so that trimming keeps its settings.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SettingsAttribute([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] Type record)
    : Attribute
{
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)]
    public Type Record { get; } = record;
}
