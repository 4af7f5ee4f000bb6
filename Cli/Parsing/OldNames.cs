using System.CommandLine;
using System.Runtime.CompilerServices;

namespace Wetware.Cli.Parsing;

/// <summary>Aliases of options that still work, and that no help shows.</summary>
internal static class OldNames
{
    private static readonly ConditionalWeakTable<Option, string> s_hidden = [];

    /// <summary>Gives an option a hidden alias.</summary>
    public static T Hide<T>(T option, string alias)
        where T : Option
    {
        option.Aliases.Add(alias);
        s_hidden.Add(option, alias);
        return option;
    }

    /// <summary>The aliases for a help text.</summary>
    public static IEnumerable<string> Shown(Option option) =>
        option.Aliases.Where(alias => alias[0] == '-' && !(s_hidden.TryGetValue(option, out var hidden) && hidden == alias));
}
