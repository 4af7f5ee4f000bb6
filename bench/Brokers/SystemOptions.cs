using System.CommandLine;

namespace Wetware.Bench.Brokers;

/// <summary>The arguments of a command that choose its systems.</summary>
internal sealed class SystemOptions
{
    private readonly BuildsOption _builds = new();
    private readonly Argument<string[]> _names = new("system")
    {
        Description = "The systems. [default: all that are installed]",
        Arity = ArgumentArity.ZeroOrMore,
    };
    private readonly BrokerKind[] _rivals;

    /// <param name="command">The command to which the arguments are added.</param>
    /// <param name="needs">The features without which a rival system cannot be chosen.</param>
    /// <param name="others">Further names that the user may give. The command tests for them with <see cref="Has"/>.</param>
    public SystemOptions(Command command, Features needs, params string[] others)
    {
        _rivals = [.. BrokerKind.Rivals.Where(rival => rival.Features.HasFlag(needs))];
        _names.AcceptOnlyFromAmong(["ww", .. _rivals.Select(static rival => rival.Name), .. others]);
        _names.Validators.Add(result =>
        {
            foreach (var absent in _rivals.Where(rival => !rival.IsInstalled && result.Tokens.Any(token => token.Value == rival.Name)))
            {
                result.AddError($"the server of {absent.Name} is not on the PATH");
            }
        });
        command.Add(_names);
        command.Add(_builds);
    }

    public bool Has(ParseResult parsed, string name) => parsed.GetValue(_names) is not [_, ..] names || names.Contains(name);

    public WwBuild[] Builds(ParseResult parsed) => _builds.Read(parsed);

    public async Task<BrokerKind[]> ReadAsync(ParseResult parsed, bool hasMetrics, CancellationToken stop)
    {
        var rivals = _rivals.Where(rival => rival.IsInstalled && Has(parsed, rival.Name)).ToList();
        // If this release of NATS cannot sync each write, its synced and unsynced variants are the same, so only one is run.
        if (rivals.Exists(static rival => rival.Name == "nats") && !NatsBroker.CanSync(await Servers.VersionAsync("nats-server", stop)))
        {
            rivals.RemoveAll(static rival => rival.Name == "nats-default");
        }

        return [.. Builds(parsed).Skip(Has(parsed, "ww") ? 0 : 1).Select(build => BrokerKind.Of(build, hasMetrics)), .. rivals];
    }
}
