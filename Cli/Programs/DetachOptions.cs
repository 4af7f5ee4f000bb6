using System.CommandLine;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Core.Text;

namespace Wetware.Cli.Programs;

/// <summary>The options of <c>ww exec --detach</c> that <c>ww program update</c> can change.</summary>
internal sealed class DetachOptions
{
    private readonly Option<ulong> _count = SharedOptions.Limit(
        "--count",
        "Keep so many instances on the selected peers, and move them when a node dies. 1 is a singleton.",
        "number"
    );

    private readonly Option<long?> _folder = new("--folder")
    {
        Description = "Give each instance a private folder /data of this size; 0 for none. It survives restarts, and stays on its node.",
        HelpName = "size",
        CustomParser = static result => SharedOptions.Read("--folder", result, SizeText.Parse<long>),
    };

    private readonly Option<ProgramRestart?> _restart = new("--restart")
    {
        Description = "When the program starts again after it has ended. [default: always]",
        HelpName = "always|on-failure|never",
        CustomParser = static result => SharedOptions.Read("--restart", result, ParseRestart),
    };

    private readonly Option<TimeSpan?> _timeToLive = new("--ttl")
    {
        Description = "With --count: how long the lock of an instance outlives its node. [default: 15s]",
        HelpName = "time",
        CustomParser = static result => SharedOptions.Read("--ttl", result, static text => DurationText.Parse(text)),
    };

    public DetachOptions(Command command) => Array.ForEach(All, command.Add);

    public Option[] All => [_count, _timeToLive, _restart, _folder];

    /// <summary>
    /// Applies the given options to a program's specification, and keeps the rest. With a query or a count, the program is no longer pinned
    /// to one node.
    /// </summary>
    public ProgramSpec Apply(ParseResult parsed, ProgramSpec spec, string? on, string? at)
    {
        if (!string.IsNullOrWhiteSpace(on) && !Protocol.Routing.QueryParser.TryParse(on, out _, out var error))
        {
            throw new UsageException($"--on has a bad query: {error.Message}.");
        }

        var count = int.CreateSaturating(parsed.GetValue(_count));
        spec = spec with
        {
            Count = count > 0 ? count : spec.Count,
            Node = on is not null || count > 0 ? "" : spec.Node,
            Query = on ?? spec.Query,
            LockTimeToLive = parsed.GetValue(_timeToLive) ?? spec.LockTimeToLive,
            Restart = parsed.GetValue(_restart) ?? spec.Restart,
            FolderBytes = parsed.GetValue(_folder) ?? spec.FolderBytes,
        };
        if (spec.Count == 0 && parsed.GetValue(_timeToLive) is not null)
        {
            throw new UsageException("--ttl needs --count: only then does a program have a lock.");
        }

        return at?.Trim('/').Split('/', 2) switch
        {
            null => spec,
            [""] => throw new UsageException("--at must start with a node; 'ww ls' lists the nodes."),
            var parts => spec with { Node = parts[0], Query = null, Anchor = parts.ElementAtOrDefault(1) ?? "" },
        };
    }

    private static ProgramRestart ParseRestart(string text) =>
        text.ToLowerInvariant() switch
        {
            "always" => ProgramRestart.Always,
            "on-failure" or "onfailure" => ProgramRestart.OnFailure,
            "never" or "no" => ProgramRestart.Never,
            _ => throw new ValueException("always, on-failure or never", text),
        };
}
