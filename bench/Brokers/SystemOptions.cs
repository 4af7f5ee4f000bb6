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
    private readonly Option<string[]> _servers = new("--server")
    {
        Description =
            "Uses servers that already run, with a queue and keys that it removes afterwards: ww=HOST:PORT, redis=HOST:PORT, "
            + "valkey=HOST:PORT, rabbitmq=amqp://HOST, etcd=http://HOST:2379 or nats=nats://HOST. Can be repeated.",
        HelpName = "SYSTEM=ADDRESS",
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

    /// <summary>Lets the command use servers that already run. It must then neither stop servers nor need their costs.</summary>
    public SystemOptions WithRunningServers(Command command)
    {
        _servers.Validators.Add(result =>
        {
            foreach (var token in result.Tokens.Where(token => Running(token.Value) is null))
            {
                result.AddError($"--server must be a system, '=' and its address, such as redis=127.0.0.1:6379, not '{token.Value}'");
            }

            if (result.Tokens.CountBy(static token => token.Value.Split('=')[0]).Any(static system => system.Value > 1))
            {
                result.AddError("--server can name each system only once");
            }
        });
        command.Add(_servers);
        return this;
    }

    /// <summary>Whether the benchmark starts a system. Beside servers that already run, it starts only those that are named.</summary>
    public bool Has(ParseResult parsed, string name) =>
        parsed.GetValue(_names) is [_, ..] names ? names.Contains(name) : parsed.GetValue(_servers) is not [_, ..];

    public WwBuild[] Builds(ParseResult parsed) => _builds.Read(parsed);

    public async Task<BrokerKind[]> ReadAsync(ParseResult parsed, bool hasMetrics, CancellationToken stop)
    {
        var rivals = _rivals.Where(rival => rival.IsInstalled && Has(parsed, rival.Name)).ToList();
        // If this release of NATS cannot sync each write, its synced and unsynced variants are the same, so only one is run.
        if (rivals.Exists(static rival => rival.Name == "nats") && !NatsBroker.CanSync(await Servers.VersionAsync("nats-server", stop)))
        {
            rivals.RemoveAll(static rival => rival.Name == "nats-default");
        }

        var builds = Builds(parsed).Skip(Has(parsed, "ww") ? 0 : 1).Select(build => BrokerKind.Of(build, hasMetrics));
        var running = (parsed.GetValue(_servers) ?? []).Select(Running).OfType<BrokerKind>();
        return [.. builds.Concat(running).Concat(rivals).OrderBy(static kind => kind.Name != "ww")];
    }

    private BrokerKind? Running(string text) =>
        text.Split('=', 2) is [var name, [_, ..] address]
            ? _rivals.Prepend(BrokerKind.Of(WwBuild.Own)).FirstOrDefault(kind => kind.Name == name)?.At(address)
            : null;
}
