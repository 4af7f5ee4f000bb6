using Microsoft.Extensions.Configuration;
using Wetware.Core;
using Wetware.Host.Platform.Settings;

namespace Wetware.Host.Hosting;

/// <summary>
/// Reads the options of a node from a configuration. The keys have the same names as the flags and environment variables.
/// </summary>
internal static class OptionsBinder
{
    /// <summary>
    /// Binds a configuration section to an options record in place, so no other code may hold a reference to that record.
    /// </summary>
    /// <exception cref="WetwareOptionsException">The section contains an unknown name or an invalid value.</exception>
    public static TOptions Bind<TOptions>(IConfiguration section, TOptions options)
        where TOptions : RuntimeOptions
    {
        foreach (var child in section.GetChildren())
        {
            Bind(options, child, child.Key);
        }

        options.Section = section;
        return options;
    }

    /// <summary>Whether a key names an option of the runtime, and gives it another value than it has in <c>actual</c>.</summary>
    public static bool Differs(IConfigurationSection key, RuntimeOptions actual)
    {
        var configured = new RuntimeOptions();
        if (configured.TextSettings.FirstOrDefault(one => Setting.IsSame(one.Name, key.Key)) is not { } setting)
        {
            return false;
        }

        if (setting.Read(Texts(key, setting.Kind), out var value) is not null)
        {
            return true;
        }

        setting.Set(configured, value);
        return !setting.Write(configured).SequenceEqual(setting.Write(actual), StringComparer.Ordinal);
    }

    private static void Bind(RuntimeOptions options, IConfigurationSection section, string name)
    {
        if (options.TextSettings.FirstOrDefault(setting => Setting.IsSame(setting.Name, name)) is { } setting)
        {
            var refusal = setting.Read(Texts(section, setting.Kind), out var value);
            Require(refusal is null, $"{section.Path}: {setting.Property} {refusal}");
            setting.Set(options, value);
            return;
        }

        var isOfModule = name.StartsWith("Processes", StringComparison.OrdinalIgnoreCase) || Setting.IsSame(name, "PublishesPerSecondMax");
        Require(
            !isOfModule || options.BundledModules.Any(),
            $"{section.Path}: this is an option of a module; set it on the ProgramsModule or EphemeralModule in Modules, or use Wetware.Host"
        );
        var inner = section.GetChildren().ToArray();
        Require(
            inner.Length > 0,
            $"{section.Path}: there is no option "
                + $"'{name}'{NearestName.Advice(name, options.TextSettings.Select(static known => known.Property))}"
        );
        foreach (var child in inner)
        {
            Bind(options, child, $"{name}.{child.Key}");
        }
    }

    private static string[] Texts(IConfigurationSection section, SettingKind kind) =>
        section.Value is { } value ? (kind is SettingKind.List or SettingKind.Map ? Setting.Split(value) : [value])
        : kind == SettingKind.Map ? [.. section.GetChildren().Select(static child => $"{child.Key}={child.Value}")]
        : [.. section.GetChildren().Select(static child => child.Value ?? "")];

    private static void Require(bool holds, string what)
    {
        if (!holds)
        {
            throw new WetwareOptionsException(what);
        }
    }
}
