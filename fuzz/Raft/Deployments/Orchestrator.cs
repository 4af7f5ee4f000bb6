using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Fuzz.Raft.Placed;
using Wetware.Host.Consensus.Membership;
using Wetware.Protocol.Members;

namespace Wetware.Fuzz.Raft.Deployments;

/// <summary>Draws deployments, and waits only for readiness. No stop may cost a group its quorum, or an acknowledged write.</summary>
internal sealed class Orchestrator(DeploymentWorld world)
{
    private const int Deployments = 6;

    private readonly Writers _writers = new(world);
    private ulong _members;

    public int Stops { get; private set; }

    public int Writes => _writers.Acknowledged;

    /// <returns>What went wrong; null if nothing did.</returns>
    public Exception? Run()
    {
        try
        {
            var work = RunAsync();
            while (!work.IsCompleted)
            {
                world.Agenda.Run(100);
            }

            return work.Exception?.InnerException;
        }
#pragma warning disable CA1031 // Whatever a bug breaks, it is reported with its seed.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            return failure;
        }
    }

    private async Task RunAsync()
    {
        for (var count = world.Agenda.Random.Between(world.Leaves ? 1 : 3, 5); count > 0; count--)
        {
            await StartNewAsync();
        }

        for (var i = 0; i < Deployments; i++)
        {
            var deployment = world.Agenda.Random.Between(0, 3) switch
            {
                0 when world.Leaves => ScaleAsync(world.Agenda.Random.Between(1, 5)),
                1 when world.Running.Count > 1 => RollAsync(keepsDisks: true),
                2 when world.Running.Count > 1 => RollAsync(keepsDisks: false),
                _ => SurgeAsync(world.Leaves ? world.Agenda.Random.Between(1, 3) : 1),
            };
            await deployment;
        }
    }

    private async Task RollAsync(bool keepsDisks)
    {
        foreach (var copy in world.Running.ToArray())
        {
            await StopAsync([copy]);
            await (keepsDisks ? StartAsync(new(world, copy.Member, copy.Disk, founds: false)) : StartNewAsync(copy.Member));
        }
    }

    private async Task SurgeAsync(int width)
    {
        foreach (var old in world.Running.ToArray().Chunk(width))
        {
            await Task.WhenAll(old.Select(_ => StartNewAsync()));
            await StopAsync(old);
        }
    }

    private Task ScaleAsync(int count)
    {
        var copies = world.Running.ToArray();
        world.Agenda.Random.Shuffle<Copy>(copies);
        return count < copies.Length
            ? StopAsync(copies[count..])
            : Task.WhenAll(Enumerable.Range(0, count - copies.Length).Select(_ => StartNewAsync()));
    }

    private Task StartNewAsync(MemberInfo? former = null)
    {
        var id = ++_members;
        Invariant.Check(Multiaddr.TryParse($"/ip4/127.0.0.1/tcp/{id}", out var address));
        var member = new MemberInfo(new(id), PeerId.FromPublicKey(BitConverter.GetBytes(id)), former?.Addresses ?? [address], Votes: true);
        return StartAsync(new(world, member, new(world.Agenda.Random.Next()) { IsPrompt = true }, founds: id == 1));
    }

    private Task StartAsync(Copy copy)
    {
        world.Add(copy);
        return world.UntilAsync($"the start of {copy.Node.Id.Value}", () => copy.IsReady);
    }

    private async Task StopAsync(Copy[] copies)
    {
        await Task.WhenAll(
            copies.Select(
                async (copy, i) =>
                {
                    await world.PauseAsync(1 + (i * DeploymentWorld.Second / 4));
                    await copy.StopAsync();
                }
            )
        );
        Stops += copies.Length;
        await _writers.VerifyAsync();
        var survey = world.Survey(world.Running[0]);
        foreach (var group in world.Leaves ? world.Groups : [])
        {
            world.Require(survey.LatestOf(group)!.Voters.All(survey.IsUp), $"a copy that has left still votes in group {group}");
        }

        world.Require(
            !world.Leaves || survey.LatestOf(GroupInfo.First)!.Learners.All(survey.IsUp),
            "a copy that has left is still a member"
        );
    }
}
