using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Control.Backup;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Testing;

namespace Wetware.Host.Tests.Troubles;

/// <summary>A split of group 2 into group 3 has closed its queues, and one of the groups loses its majority.</summary>
[Long]
[Simulated]
public sealed class LostSplitTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private static TimeSpan Patience => TimeSpan.FromSeconds(90);

    [Theory]
    [InlineData(2, false, false, 2)]
    [InlineData(2, true, false, 3)]
    [InlineData(2, true, true, 3)]
    [InlineData(3, false, false, 3)]
    [InlineData(3, true, false, 3)]
    [InlineData(3, true, true, 3)]
    public async Task The_queues_continue_with_all_messages(ulong lost, bool hasOpened, bool drops, ulong home)
    {
        await using var cluster = await TestCluster.StartAsync(5, cancellationToken: Limit);
        var (session, router) = (cluster.Nodes[0].Session, cluster.Nodes[0].Running!.Services.Router);
        NodeId[] nodes = [.. cluster.Nodes.Select(static node => node.Groups[0].Node)];
        await session.Groups.GrowAsync(3, 3, Patience, Limit);
        await session.Groups.MoveAsync(new(lost), nodes[2..], Patience, Limit);
        await session.Groups.MoveAsync(new(5 - lost), nodes[..3], Patience, Limit);
        var queues = (await session.Queues.Placed(QueuePlacement.In(new(2))).OpenPartitionedAsync("q", 3, default, Limit)).Partitions;
        await Task.WhenAll(queues.Select(static queue => queue.PublishAsync("a"u8.ToArray(), default, Limit).AsTask()));
        var plan = new SplitPlan(new(2), new(3), [.. queues.Select(static queue => queue.Id.Value).Order()]);
        using var paused = new PausingGroups(router, hasOpened);
        await paused.ExecuteAsync(QueueCommand.Transact(plan.Start()), Limit);
        await Assert.ThrowsAsync<TimeoutException>(() =>
            Splitter.RunAsync(paused, static () => Task.CompletedTask, NullLogger.Instance, Limit)
        );
        await Task.WhenAll(cluster.Nodes.Skip(3).Select(cluster.KillAsync));
        await router.ExecuteAsync(QueueCommand.Transact([.. plan.Start()[..2], QueueOperation.Put(SplitPlan.Closed, default)]), Limit);
        var waiting = queues[0].StatsAsync(Limit);

        await (drops ? session.Groups.DropAsync(new(lost), Patience, Limit) : session.Groups.RecoverAsync(new(lost), Patience, Limit));

        Assert.Equal(1UL, (await waiting).Ready);
        await Eventually.TrueAsync(async () => await SplitPlan.ReadAsync(router, Limit) is null);
        foreach (var queue in queues)
        {
            await queue.PublishAsync("b"u8.ToArray(), default, Limit);
            Assert.Equal(
                "ab"u8.ToArray(),
                await queue.ScanAsync(0, false, Limit).Select(static one => one.Payload.Span[0]).ToArrayAsync(Limit)
            );
            Assert.Equal(home, queue.Group.Value);
        }

        Assert.Empty((await router.AskAsync(QueueQuery.Queues.In(new(5 - home)), Limit)).Queues);
    }

    /// <summary>
    /// Routes requests to the real groups, except for group 1, which has the directory of groups and is replaced by a private one. So the
    /// cluster does not continue the split. The last step of the split throws.
    /// </summary>
    private sealed class PausingGroups(IGroupRouter real, bool opens) : IGroupRouter, IDisposable
    {
        private readonly OfflineGroup _first = new(PayloadOptions.InMemory);

        public TimeProvider Time => TimeProvider.System;

        public async Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
        {
            if (request.Bytes.Span.SequenceEqual(new Transfer(TransferStep.Open).Encode(RequestKind.Command)))
            {
                await (opens ? real.SendAsync(request, cancellationToken) : Task.CompletedTask);
                throw new TimeoutException();
            }

            if (request.Group != GroupInfo.First)
            {
                return await real.SendAsync(request, cancellationToken);
            }

            if (request.Kind == RequestKind.Command)
            {
                return Outcome.Committed(default, _first.Apply(request.Bytes.Span));
            }

            var answer = new ArrayBufferWriter<byte>();
            _first.Queues.Query(request.Bytes.Span, answer);
            return Outcome.Committed(default, answer.WrittenMemory);
        }

        public void Dispose() => _first.Dispose();
    }
}
