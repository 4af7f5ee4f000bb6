using System.CommandLine;
using System.Runtime.CompilerServices;

namespace Wetware.Cli.Parsing;

/// <summary>
/// The options of a command that exclude each other. An option on the command line also suppresses a conflicting one from the environment
/// or a file.
/// </summary>
internal static class Conflicts
{
    private static readonly ConditionalWeakTable<Command, List<Option[]>> s_sets = [];

    /// <summary>Declares the given options mutually exclusive for a command.</summary>
    public static void Refuse(Command command, params Option[] options) => s_sets.GetOrCreateValue(command).Add(options);

    /// <summary>The options that conflict with the given option.</summary>
    public static IEnumerable<Option> RivalsOf(Command command, Option option) =>
        s_sets.TryGetValue(command, out var sets) ? sets.Where(set => set.Contains(option)).SelectMany(set => set.Except([option])) : [];
}
