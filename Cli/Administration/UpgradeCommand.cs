using System.CommandLine;
using System.Text.Json;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Protocol.Members;

namespace Wetware.Cli.Administration;

/// <summary>
/// <c>ww upgrade</c>: shows the cluster level (the version of the replicated behaviour and data format), and raises it after all nodes run
/// a new release.
/// </summary>
internal static class UpgradeCommand
{
    public static Command Create() =>
        new(
            "upgrade",
            "Show and raise the cluster level. Restart the nodes one by one with a new release. The old one can return until you finalize."
        )
        {
            Verb("status", "Show the cluster level, and the release and the supported levels of each member.", finalize: false),
            Verb(
                "finalize",
                "Raise the cluster level once every member supports it. Afterwards, older releases can neither join nor start.",
                finalize: true
            ),
        };

    private static Command Verb(string name, string description, bool finalize)
    {
        var json = SharedOptions.Json();
        return ConnectOptions.Connected(new Command(name, description) { json }, async (parsed, client, timeout, stop) =>
        {
            var upgrade = client.Session.Upgrade;
            var status = await RequestTimeout.WithinAsync(
                timeout,
                limit => finalize ? upgrade.FinalizeAsync(limit) : upgrade.StatusAsync(limit),
                stop
            );
            Console.WriteLine(parsed.GetValue(json) ? Json(status) : Text(status));
        });
    }

    private static string Text(UpgradeStatus status)
    {
        var width = status.Members.Select(static member => $"{member.Release}".Length).DefaultIfEmpty().Max();
        var members = status.Members.Select(member =>
            member.Release is { } release
                ? $"{member.Node}  {$"{release}".PadRight(width)}  levels {release.Levels}"
                : $"{member.Node}  {AnsiColors.Verdict(false, "does not answer")}"
        );
        var next =
            status.Target == status.Level ? ""
            : status.Blocking.Count == 0 ? $"; every member supports level {status.Target}: run 'ww upgrade finalize'"
            : $"; level {status.Target} waits for {string.Join(", ", status.Blocking.Select(static member => member.Node))}";
        return string.Join(Environment.NewLine, members.Prepend($"cluster level {status.Level}{next}"));
    }

    private static string Json(UpgradeStatus status) =>
        JsonSerializer.Serialize(
            new
            {
                level = status.Level,
                target = status.Target,
                canFinalize = status.Target > status.Level && status.Blocking.Count == 0,
                members = status.Members.Select(static member => new
                {
                    name = member.Node.ToString(),
                    node = member.Node.ToFullString(),
                    version = member.Release?.Version,
                    buildCommit = member.Release?.Commit,
                    levelMin = member.Release?.LevelMin,
                    levelMax = member.Release?.LevelMax,
                }),
            }
        );
}
