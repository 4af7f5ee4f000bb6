using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Access;
using Wetware.Protocol;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>Asks all members who consumes a queue through them, and answers that question. Safe for concurrent use.</summary>
internal sealed class ConsumerSurvey(RaftGroup first, GroupPeers peers)
{
    /// <summary>A live page waits for the survey, so a member that is down must not delay it much.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);

    public RecentConsumers Local { get; } = new(peers.Time);

    /// <summary>The consumers at each member; null for a member that has not answered.</summary>
    public Task<(PeerId Member, PeerId[]? Accounts)[]> RunAsync(string queue, CancellationToken stop) =>
        Task.WhenAll(
            first.Directory.Members.Select(async member => (member.Peer, await AskAsync(member, queue, stop).ConfigureAwait(false)))
        );

    public ValueTask AnswerAsync(CallContext<Wire.Consensus.ConsumersParams.Reader, Wire.Consensus.ConsumersResults.Builder> call)
    {
        var accounts = Local.Of(PeerText.Read(call.Params.Queue));
        var list = call.Results.InitAccounts(accounts.Length);
        for (var i = 0; i < accounts.Length; i++)
        {
            list.SetData(i, accounts[i].Bytes);
        }

        return ValueTask.CompletedTask;
    }

    private async Task<PeerId[]?> AskAsync(MemberInfo member, string queue, CancellationToken stop)
    {
        try
        {
            return member.Node == peers.Self
                ? Local.Of(queue)
                : await peers.CallAsync(member.Node, s_patience, CallAsync, stop).ConfigureAwait(false);
        }
        catch (WetwareException)
        {
            return null;
        }

        async Task<PeerId[]> CallAsync(Wire.Consensus.Client remote, CancellationToken limit)
        {
            using var answer = remote.Consumers(queue, limit);
            List<PeerId> accounts = [];
            foreach (var bytes in (await answer.ConfigureAwait(false)).Accounts)
            {
                if (PeerId.TryFromBytes(bytes.Span, out var account))
                {
                    accounts.Add(account);
                }
            }

            return [.. accounts];
        }
    }
}
