using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Platform.Settings;

namespace Wetware.Host.Hosting;

/// <summary>
/// Looks for the mistakes in a host's configuration that would make this instance bootstrap its own cluster instead of joining one.
/// </summary>
internal static class SectionCheck
{
    private const string Usual = "Wetware";

    private static readonly string[] s_options =
    [
        nameof(RuntimeOptions.Join),
        nameof(RuntimeOptions.ExpectedNodes),
        nameof(RuntimeOptions.Discover),
    ];

    /// <summary>
    /// Refuses a configuration in which <c>Join</c> is empty or misplaced. So is one whose section <c>Wetware</c> the node does not read.
    /// Keys in misspelt sections are refused if the host has the <see cref="OnBuilder"/> marker service.
    /// </summary>
    /// <param name="options">The options of the node.</param>
    /// <param name="host">The services of the host, with its configuration and its log.</param>
    /// <exception cref="WetwareOptionsException">
    /// An option is in a section whose name is misspelt, or <c>Join</c> is present but empty.
    /// </exception>
    public static RuntimeOptions Run(RuntimeOptions options, IServiceProvider host)
    {
        var builder = host.GetService<OnBuilder>();
        if (builder is not null && host.GetService<IConfiguration>() is { } configuration)
        {
            RequireNoStrays(options, builder.Defaults, configuration);
        }

        if (options is not { Section: IConfigurationSection section, Join: [], Discover: [], ExpectedNodes: 0 })
        {
            RefuseUnread(options, host);
            return options;
        }

        var strays =
            from pair in host.GetService<IConfiguration>()?.AsEnumerable() ?? []
            where !string.IsNullOrEmpty(pair.Value) && !pair.Key.StartsWith(section.Path + ":", StringComparison.OrdinalIgnoreCase)
            let path = SectionOf(pair.Key)
            where path is not null && IsMisspelling(path, section.Path)
            select (pair.Key, Path: path);
        var stray = strays.OrderByDescending(one => IsTypo(one.Path, section.Path)).FirstOrDefault();
        var isEmpty = section.GetChildren().Any(static child => Setting.IsSame(child.Key, nameof(RuntimeOptions.Join)));
        var doubt =
            stray.Key is not null ? $"the node reads the section '{section.Path}', so '{stray.Key}' has no effect"
            : !section.Exists() ? $"the configuration has no section '{section.Path}'"
            : isEmpty ? $"'{section.Path}:Join' is empty"
            : null;

        // Refuse only a likely mistake: two nodes may well read the sections NodeA and NodeB of one file.
        var isLikely = stray.Key is not null && (!section.Exists() || IsUsual(stray.Path) || IsUsual(section.Path));
        if (isLikely)
        {
            throw new WetwareOptionsException(
                $"{doubt}, and the node would found a cluster of its own. Correct the name; for a single node, set ExpectedNodes to 1"
            );
        }

        if (isEmpty)
        {
            throw new WetwareOptionsException(
                $"{doubt}, so the node would found a cluster of its own. "
                    + "Give all copies the same Join and ExpectedNodes; for a single node, set ExpectedNodes to 1"
            );
        }

        if (doubt is not null)
        {
            Control.Founding.Log.FoundsAlone(host.GetRequiredService<ILoggerFactory>().CreateLogger(Usual), doubt);
        }
        else
        {
            RefuseUnread(options, host);
        }

        return options;
    }

    /// <summary>
    /// Refuses values in the usual section if the node does not read it, and has not got them in another way, such as from a callback that
    /// reads the configuration.
    /// </summary>
    private static void RefuseUnread(RuntimeOptions options, IServiceProvider host)
    {
        if (options.Section is IConfigurationSection read && IsUsual(read.Path))
        {
            return;
        }

        var children = host.GetService<IConfiguration>()?.GetSection(Usual).GetChildren() ?? [];
        if (children.Where(child => OptionsBinder.Differs(child, options)).Select(static child => child.Path).ToArray() is not [_, ..] keys)
        {
            return;
        }

        throw new WetwareOptionsException(
            $"the node does not read the section '{Usual}', so '{string.Join("', '", keys)}' has no effect; "
                + "let the callback of AddWetware change the options that it gets, as in options => options with { ... }"
        );
    }

    /// <summary>Refuses a key such as Wetwar:Allow or WETWARE_DATAFOLDER, unless its option has a value from elsewhere.</summary>
    private static void RequireNoStrays(RuntimeOptions options, RuntimeOptions defaults, IConfiguration configuration)
    {
        foreach (var (key, value) in configuration.AsEnumerable())
        {
            var split = key.AsSpan().IndexOfAny(":_.-");
            var isOurs = key.StartsWith(Usual + ":", StringComparison.OrdinalIgnoreCase);
            if (split < 0 || isOurs || string.IsNullOrEmpty(value) || !IsMisspelling(key[..split], Usual))
            {
                continue;
            }

            var name = key[split..].TrimEnd("0123456789:_".ToCharArray());
            var setting = options.TextSettings.FirstOrDefault(one => Setting.IsSame(one.Name, name));
            if (setting is not null && setting.Write(options).SequenceEqual(setting.Write(defaults), StringComparer.Ordinal))
            {
                throw new WetwareOptionsException(
                    $"the node reads the section '{Usual}', so '{key}' has no effect; "
                        + $"write '{Usual}:{setting.Property.Replace('.', ':')}', with '__' for each colon in an environment variable"
                );
            }
        }
    }

    /// <summary>
    /// Whether one of two similar names is the usual one, and the other garbles it, as Wetwear does. A name that adds to it, such as
    /// WetwareEu, can be the section of a second cluster.
    /// </summary>
    private static bool IsTypo(string path, string read) => (IsUsual(path) || IsUsual(read)) && !AddsToUsual(path) && !AddsToUsual(read);

    private static bool AddsToUsual(string path) => path.Length > Usual.Length && path.Contains(Usual, StringComparison.OrdinalIgnoreCase);

    private static bool IsUsual(string path) => path.Equals(Usual, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// The part of a key before Join, ExpectedNodes or Discover, such as Wetware in Wetware_Join:0; null if the key ends in none of these
    /// options.
    /// </summary>
    private static string? SectionOf(string key)
    {
        var name = key.TrimEnd("0123456789:_".ToCharArray());
        return Array.Find(s_options, option => name.EndsWith(option, StringComparison.OrdinalIgnoreCase)) is { } found
            ? name[..^found.Length].TrimEnd(':', '_', '.', '-')
            : null;
    }

    /// <summary>
    /// Whether a section name looks like a misspelling of the one that is read. Names that differ only in a number, such as Node1
    /// and Node2, are intended.
    /// </summary>
    private static bool IsMisspelling(string path, string read) =>
        path.Equals(read, StringComparison.OrdinalIgnoreCase)
        || (path.Length > 0 && !Letters(path).SequenceEqual(Letters(read)) && NearestName.Advice(path, [read]).Length > 0);

    private static IEnumerable<char> Letters(string path) => path.ToUpperInvariant().Where(static one => !char.IsDigit(one));

    /// <summary>
    /// A marker service that turns on the check for stray keys. It is present if the node was added through <c>IHostApplicationBuilder</c>, which
    /// always reads the section <c>Wetware</c>.
    /// </summary>
    public sealed record OnBuilder(RuntimeOptions Defaults);
}
