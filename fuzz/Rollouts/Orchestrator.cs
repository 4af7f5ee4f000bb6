using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.Processes;

namespace Wetware.Fuzz.Rollouts;

/// <summary>Deploys the application in the ways that the manual allows. Only the readiness probe tells it when to go on.</summary>
internal sealed class Orchestrator(Fleet fleet, Traffic traffic, ulong seed, CancellationToken stop)
{
    private const int CopiesMax = 5;

    /// <summary>How long a broken copy is watched after it has logged its fault.</summary>
    private static readonly TimeSpan s_watch = TimeSpan.FromSeconds(3);

    private readonly Queue<Step> _steps = [];
    private readonly Queue<Bug> _bugs = [];
    private Prng _random = new(seed);
    private Build _build = new();

    private enum Step
    {
        Restart,
        Surge,
        Scale,
        Upgrade,
        RollBack,
        Break,
    }

    private bool CanRestart => !fleet.IsEphemeral || fleet.Running.Count > 1;

    private bool CanSurge => fleet.IsEphemeral || fleet.Running.Count >= 3;

    public Task FoundAsync() => ScaleAsync(3);

    /// <summary>Carries out one deployment. Each kind comes up before any is repeated.</summary>
    public Task DeployAsync() =>
        Draw(_steps, [.. Enum.GetValues<Step>(), Step.Break, Step.Scale]) switch
        {
            Step.Restart => RollOutAsync(_build, surges: !CanRestart),
            Step.Surge => RollOutAsync(_build, CanSurge),
            Step.Scale => ScaleAsync(((fleet.Running.Count + _random.Between(0, CopiesMax - 2)) % CopiesMax) + 1),
            Step.Upgrade => UpgradeAsync(),
            Step.RollBack => RollBackAsync(),
            _ => BreakAsync(),
        };

    private T Draw<T>(Queue<T> deck, T[] all)
    {
        if (deck.Count == 0)
        {
            _random.Shuffle<T>(all);
            Array.ForEach(all, deck.Enqueue);
        }

        return deck.Dequeue();
    }

    private bool DrawSurge() => !CanRestart || (CanSurge && _random.Chance(0.5));

    private Copy DrawCopy() => fleet.Running[_random.Between(0, fleet.Running.Count - 1)];

    private void Say(string what) =>
        Console.WriteLine($"{DateTime.Now:HH:mm:ss} {fleet.Running.Count} copies, {traffic.Acknowledged} requests: {what}");

    private async Task ScaleAsync(int count)
    {
        Say($"scale to {count}");
        while (fleet.Running.Count != count)
        {
            if (fleet.Running.Count < count)
            {
                fleet.Start(_build);
            }
            else
            {
                await RetireAsync(DrawCopy());
            }

            await fleet.UntilReadyAsync(stop);
        }
    }

    private async Task RetireAsync(Copy copy)
    {
        if (!fleet.IsEphemeral)
        {
            await using var client = await WetwareClient.ConnectAsync([copy.Address], WetwareClientOptions.Default, stop);
            await OrderAsync("member", "remove", $"{client.Session.Peer}");
        }

        await fleet.StopAsync(copy, keepsDisk: false, stop);
    }

    private async Task RollOutAsync(Build build, bool surges, int copiesMax = CopiesMax)
    {
        Say($"{(surges ? "surge" : "rolling restart")} of {Math.Min(copiesMax, fleet.Running.Count)} with {build}");
        var outdated = fleet.Running.FindAll(copy => copy.Build != build);
        foreach (var old in (outdated.IsEmpty ? fleet.Running : outdated).Take(copiesMax))
        {
            if (surges)
            {
                fleet.Start(build);
                await fleet.UntilReadyAsync(stop);
                await fleet.StopAsync(old, keepsDisk: false, stop);
            }
            else
            {
                await RestartAsync(old, build);
            }

            await fleet.UntilReadyAsync(stop);
        }
    }

    private async Task<Copy> RestartAsync(Copy old, Build build)
    {
        await fleet.StopAsync(old, keepsDisk: !fleet.IsEphemeral, stop);
        return fleet.Start(build, fleet.IsEphemeral ? null : old.Place);
    }

    private async Task UpgradeAsync()
    {
        _build = new(_build.Version + 1, Holds: _random.Chance(0.5));
        await RollOutAsync(_build, DrawSurge());
        if (_build.Holds)
        {
            RequireVersion(_build.Version - 1);
            await OrderAsync("machine", "upgrade", Seats.Name);
        }

        await Fleet.UntilAsync(() => traffic.Version == _build.Version, () => $"the machine has not switched to {_build}", stop);
    }

    /// <summary>
    /// Deploys a new version, and rolls it back before the state machine switches to it: either the switch is held for the operator, or
    /// only some copies get the new build.
    /// </summary>
    private async Task RollBackAsync()
    {
        var holds = fleet.Running.Count < 3 || _random.Chance(0.5);
        var copies = holds ? fleet.Running.Count : _random.Between(1, fleet.Running.Count - 1);
        await RollOutAsync(new(_build.Version + 1, holds), DrawSurge(), copies);
        await RollOutAsync(_build, DrawSurge(), copies);
        RequireVersion(_build.Version);
    }

    private async Task BreakAsync()
    {
        var bug = Draw(_bugs, Enum.GetValues<Bug>());
        var broken =
            bug == Bug.None && _build.Version > 1
                ? new Build(_build.Version - 1)
                : new Build(
                    _build.Version + _random.Between(bug == Bug.FailsSwitch ? 1 : 0, 1),
                    Holds: false,
                    bug == Bug.None ? Bug.Throws : bug
                );
        var surges = DrawSurge();
        Say($"{(surges ? "surge" : "rolling restart")} with the broken build {broken}");
        var copy = surges ? fleet.Start(broken) : await RestartAsync(DrawCopy(), broken);
        await Fleet.UntilAsync(() => copy.HasLoggedFault || copy.WasReady, () => $"{copy} has not said what is wrong", stop);
        await Task.Delay(s_watch, stop);
        if (copy.WasReady)
        {
            throw new ProcessFailure($"{copy} was ready, so the rollout would have gone on");
        }

        await (surges ? fleet.StopAsync(copy, keepsDisk: false, stop) : RestartAsync(copy, _build));
        await fleet.UntilReadyAsync(stop);
    }

    private void RequireVersion(int most)
    {
        if (traffic.Version > most)
        {
            throw new ProcessFailure($"the machine has switched to version {traffic.Version} too early");
        }
    }

    private async Task OrderAsync(params string[] command)
    {
        if (await WwCommand.RunAsync(fleet.Running.Select(static copy => copy.Address), command) is { } refusal)
        {
            throw new ProcessFailure($"ww {string.Join(' ', command)}: {refusal}");
        }
    }
}
