using System.Diagnostics;
using System.Globalization;
using Wetware.Core;

namespace Wetware.Fuzz.Processes;

/// <summary>An operator changes all members of a cluster with <c>ww member</c>, step by step. No such command may be refused.</summary>
internal sealed class MemberStories(Cluster cluster, Gaps gaps, CancellationToken end)
{
    /// <summary>How long every client may take to write after a step.</summary>
    private static readonly TimeSpan s_progress = TimeSpan.FromSeconds(30);

    /// <summary>How long the cluster may take to notice a lost host and to bring up its successor.</summary>
    private static readonly TimeSpan s_replacement = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_insistence = TimeSpan.FromSeconds(1);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private int _count;

    /// <summary>Adds hosts in pairs, and then removes all but the newest, oldest first.</summary>
    /// <returns>The number of steps.</returns>
    public async Task<int> GrowAndShrinkAsync(int members)
    {
        while (cluster.Hosts.Count < members)
        {
            gaps.Enter("growth");
            var (one, other) = (cluster.Add(), cluster.Add());
            await StepAsync($"hosts {one.Number} and {other.Number} join", cluster.Hosts.Count).ConfigureAwait(false);
        }

        while (cluster.Hosts.Count > 1)
        {
            gaps.Enter("removal");
            var host = cluster.Hosts[0];
            await RemoveAsync(host).ConfigureAwait(false);
            await StepAsync($"host {host.Number} is removed and stopped", cluster.Hosts.Count).ConfigureAwait(false);
        }

        return _count;
    }

    /// <summary>Replaces each host by a new one: in turn one that still runs, and one that was lost with its disk.</summary>
    /// <returns>The number of steps.</returns>
    public async Task<int> ReplaceAllAsync(int members)
    {
        foreach (var host in cluster.Hosts.ToArray())
        {
            if (_count % 2 == 0)
            {
                gaps.Enter("running host replaced");
                var successor = cluster.Add();
                await cluster.SettledAsync(end).ConfigureAwait(false);
                var node = await NodeOfAsync(host).ConfigureAwait(false);
                await OrderAsync("replace", node.ToString()).ConfigureAwait(false);
                await RemoveAsync(host).ConfigureAwait(false);
                await StepAsync($"host {successor.Number} replaces {host.Number}, which is stopped", members).ConfigureAwait(false);
            }
            else
            {
                gaps.Enter("lost host replaced");
                var node = await NodeOfAsync(host).ConfigureAwait(false);
                cluster.Hosts.Remove(host);
                host.Kill();
                host.Wipe();
                var successor = cluster.Add();
                await ReplaceDeadAsync(node).ConfigureAwait(false);
                await StepAsync($"host {successor.Number} replaces {host.Number}, which was lost", members).ConfigureAwait(false);
            }
        }

        return _count;
    }

    private async Task StepAsync(string what, int voters)
    {
        await cluster.SettledAsync(end, voters).ConfigureAwait(false);
        await gaps.ProgressAsync(s_progress, end).ConfigureAwait(false);
        _count++;
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{_clock.Elapsed.TotalSeconds, 6:0.0} s  {what}: {voters} voters, all clients write"
            )
        );
    }

    private async Task RemoveAsync(RealHost host)
    {
        var node = await NodeOfAsync(host).ConfigureAwait(false);
        await OrderAsync("remove", node.ToString()).ConfigureAwait(false);
        cluster.Hosts.Remove(host);
        host.Kill();
    }

    /// <summary>Repeats <c>ww member replace --dead</c> until the cluster has noticed the loss, and the successor has caught up.</summary>
    private async Task ReplaceDeadAsync(NodeId lost)
    {
        for (var clock = Stopwatch.StartNew(); ; )
        {
            var refusal = await WwCommand.RunAsync(cluster.Addresses, "member", "replace", "--dead").ConfigureAwait(false);
            var members = await cluster.MembersAsync().ConfigureAwait(false);
            if (members.All(member => member.Node != lost))
            {
                return;
            }

            if (clock.Elapsed > s_replacement)
            {
                throw new ProcessFailure($"{s_replacement.TotalSeconds} s later, {lost} is still a member: {refusal}");
            }

            await Task.Delay(s_insistence, end).ConfigureAwait(false);
        }
    }

    private async Task OrderAsync(params string[] order)
    {
        if (await WwCommand.RunAsync(cluster.Addresses, ["member", .. order]).ConfigureAwait(false) is { } refusal)
        {
            throw new ProcessFailure($"ww member {string.Join(' ', order)} was refused: {refusal}");
        }
    }

    private async Task<NodeId> NodeOfAsync(RealHost host)
    {
        var views = await cluster.SettledAsync(end).ConfigureAwait(false);
        return views[cluster.Hosts.IndexOf(host)].Node;
    }
}
