using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Settings;

namespace Wetware.Host.Hosting;

/// <summary>Looks for the mistakes in a host's configuration that make a copy found a cluster of its own.</summary>
internal static class SectionCheck
{
    private const string Usual = "Wetware";

    private static readonly string[] s_options =
    [
        nameof(RuntimeOptions.Join),
        nameof(RuntimeOptions.ExpectedNodes),
        nameof(RuntimeOptions.Discover),
    ];

    /// <summary>Refuses what is certainly a mistake, and warns of what a first or single node may mean.</summary>
    /// <param name="options">The options of the node.</param>
    /// <param name="host">The services of the host, with its configuration and its log.</param>
    /// <exception cref="WetwareOptionsException">The addresses are in a section whose name is misspelt.</exception>
    public static RuntimeOptions Run(RuntimeOptions options, IServiceProvider host)
    {
        if (options is not { Section: IConfigurationSection section, Join: [], Discover: [], ExpectedNodes: 0 })
        {
            return options;
        }

        var strays =
            from pair in host.GetService<IConfiguration>()?.AsEnumerable() ?? []
            where !string.IsNullOrEmpty(pair.Value) && !pair.Key.StartsWith(section.Path + ":", StringComparison.OrdinalIgnoreCase)
            let path = SectionOf(pair.Key)
            where path is not null && IsMisspelling(path, section.Path)
            select (pair.Key, Path: path);
        var stray = strays.FirstOrDefault();
        var doubt =
            stray.Key is not null ? $"the node reads the section '{section.Path}', so '{stray.Key}' has no effect"
            : !section.Exists() ? $"the configuration has no section '{section.Path}'"
            : section.GetChildren().Any(static child => Setting.IsSame(child.Key, nameof(RuntimeOptions.Join)))
                ? $"'{section.Path}:Join' is empty"
            : null;

        // Two nodes can read the sections NodeA and NodeB of one file.
        if (stray.Key is not null && (!section.Exists() || IsUsual(stray.Path) || IsUsual(section.Path)))
        {
            throw new WetwareOptionsException(
                $"{doubt}, and the node would found a cluster of its own. Correct the name; for a single node, set ExpectedNodes to 1"
            );
        }

        if (doubt is not null)
        {
            Founding.Log.FoundsAlone(host.GetRequiredService<ILoggerFactory>().CreateLogger(Usual), doubt);
        }

        return options;
    }

    private static bool IsUsual(string path) => path.Equals(Usual, StringComparison.OrdinalIgnoreCase);

    /// <summary>The part of a key before one of the options, such as Wetware in Wetware_Join:0; null if it has none of them.</summary>
    private static string? SectionOf(string key)
    {
        var name = key.TrimEnd("0123456789:_".ToCharArray());
        return Array.Find(s_options, option => name.EndsWith(option, StringComparison.OrdinalIgnoreCase)) is { } found
            ? name[..^found.Length].TrimEnd(':', '_', '.', '-')
            : null;
    }

    /// <summary>Names that differ only in a number, such as Node1 and Node2, are meant.</summary>
    private static bool IsMisspelling(string path, string read) =>
        path.Equals(read, StringComparison.OrdinalIgnoreCase)
        || (path.Length > 0 && !Letters(path).SequenceEqual(Letters(read)) && NearestName.Advice(path, [read]).Length > 0);

    private static IEnumerable<char> Letters(string path) => path.ToUpperInvariant().Where(static one => !char.IsDigit(one));
}
