using System.CommandLine;
using Wetware.Client;

namespace Wetware.Cli.Connections;

/// <summary>
/// Maps each command to the optional services that it needs, so that the client prefers a node of --join that offers them.
/// </summary>
internal static class CommandServices
{
    public static string[] Of(Command command) =>
        command.Parents.FirstOrDefault() is Command group && group.Parents.Any()
            ? Of(group)
            : [.. command.Aliases.Append(command.Name).Select(OfWord).OfType<string>()];

    private static string? OfWord(string word) =>
        word switch
        {
            "pub" or "sub" => ServiceNames.PubSub,
            "anchor" => ServiceNames.Anchors,
            "channel" => ServiceNames.Channels,
            "provide" or "find" => ServiceNames.Registry,
            "run" or "exec" or "ps" or "kill" => ServiceNames.Processes,
            "program" => ServiceNames.Detach,
            "registry" => ServiceNames.Names,
            "crawl" or "cancel" or "results" => ServiceNames.Crawls,
            _ => null,
        };
}
