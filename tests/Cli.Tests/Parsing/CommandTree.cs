using System.CommandLine;
using System.Reflection;

namespace Wetware.Cli.Tests.Parsing;

/// <summary>The commands of ww.</summary>
internal static class CommandTree
{
    /// <summary>Creates all commands, or only the one that the arguments name.</summary>
    public static RootCommand Root(params string[] arguments) =>
        (RootCommand)typeof(Commands).GetMethod("Root", BindingFlags.NonPublic | BindingFlags.Static)!.Invoke(null, [arguments, null])!;
}
