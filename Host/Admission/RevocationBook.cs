using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Rpc;

namespace Wetware.Host.Admission;

/// <summary>
/// The revocations of the cluster: messages of a replicated queue from which no consumer reads. Each is signed, so messages from others
/// have no effect. Safe for concurrent use.
/// </summary>
/// <param name="commands">Carries out commands, exactly once each.</param>
/// <param name="read">Answers a query: either linearizable, or from the current state of this replica.</param>
/// <param name="authorities">Receive the statements in their order.</param>
/// <param name="self">This node.</param>
/// <param name="logger">Logs the statements.</param>
internal sealed class RevocationBook(
    IQueueCommands commands,
    Func<ReadOnlyMemory<byte>, bool, Task<byte[]>> read,
    Authorities authorities,
    PeerId self,
    ILogger logger
)
{
    /// <summary>The queue.</summary>
    public const string Queue = "ww/revocations";

    /// <summary>The most statements in one answer to another node. Each has a few hundred bytes.</summary>
    private const int PageMax = 256;

    private readonly Lock _gate = new();

    /// <summary>How many statements each node has given to this one.</summary>
    private readonly ConcurrentDictionary<PeerId, uint> _copied = new();
    private ulong _next;

    /// <summary>Stores a revocation, or another statement of the authority. It has no effect on any node before it is stored.</summary>
    /// <exception cref="WetwareException">The statement is invalid, there is no majority, or the queue is full.</exception>
    public async Task AddAsync(ReadOnlyMemory<byte> signed, CancellationToken cancellationToken)
    {
        await ReadAsync(isLinear: true).ConfigureAwait(false);
        var statement = authorities.Check(signed.Span);
        var made = await commands
            .ExecuteAsync(QueueCommand.CreateQueue(Queue, new QueueOptions(Dedupe: true)), cancellationToken)
            .ConfigureAwait(false);
        Require(made.Status);
        var enqueue = QueueOperation.Enqueue(made.Queue, Encoding.UTF8.GetBytes(statement.Key), statement.Bytes);
        Require((await commands.ExecuteAsync(QueueCommand.Transact(enqueue), cancellationToken).ConfigureAwait(false)).Status);

        // The key may have been replaced meanwhile.
        await ReadAsync(isLinear: true).ConfigureAwait(false);
        authorities.Check(statement.Bytes.Span);
    }

    /// <summary>Passes all new statements on.</summary>
    /// <param name="isLinear">Whether to ask the leader for the latest state first.</param>
    public async Task ReadAsync(bool isLinear)
    {
        var found = await AskAsync(QueueQuery.Find(Queue), isLinear).ConfigureAwait(false);
        while (found.Queue is { } queue)
        {
            var page = await AskAsync(QueueQuery.Scan(queue.Id, Volatile.Read(ref _next), QueueLimits.ScanCountMax), false)
                .ConfigureAwait(false);
            if (page.Entries.Count == 0)
            {
                return;
            }

            lock (_gate)
            {
                foreach (var entry in page.Entries.Where(entry => entry.Offset >= _next))
                {
                    _next = entry.Offset + 1;
                    Tell(authorities.Accept(entry.Payload.Span));
                }

                Invariant.Check(_next > page.Entries[^1].Offset);
            }
        }
    }

    /// <summary>Returns the next accepted statements, for another node.</summary>
    public ReadOnlyMemory<byte>[] Page(uint from) => [.. authorities.Statements.Skip((int)Math.Min(from, int.MaxValue)).Take(PageMax)];

    /// <summary>Passes on the new statements that another node has accepted. This replica may get them much later.</summary>
    /// <exception cref="WetwareException">The node does not answer.</exception>
    public async Task CopyAsync(RemoteNode other, CancellationToken limit)
    {
        while (!authorities.IsNone && await CopyPageAsync(other, limit).ConfigureAwait(false))
        {
            limit.ThrowIfCancellationRequested();
        }
    }

    /// <returns>Whether there may be more.</returns>
    private async Task<bool> CopyPageAsync(RemoteNode other, CancellationToken limit)
    {
        var from = _copied.GetValueOrDefault(other.Peer);
        try
        {
            using var answer = other.Consensus.Revocations(from, limit);
            var statements = (await answer.ConfigureAwait(false)).Statements;
            var count = Math.Min(statements.Count, PageMax);
            lock (_gate)
            {
                for (var i = 0; i < count; i++)
                {
                    Tell(authorities.Accept(statements[i].Span));
                }
            }

            _copied[other.Peer] = from + (uint)count;
            return count == PageMax;
        }
        catch (RpcException older) when (older.Type == RpcErrorType.Unimplemented)
        {
            return false;
        }
    }

    private void Tell(IReadOnlyList<Statement> accepted)
    {
        foreach (var statement in accepted)
        {
            if (!statement.IsRevocation)
            {
                Log.Succeeded(logger, statement.Peer.ToString());
            }
            else if (statement.Peer == self)
            {
                Log.OwnKeyRevoked(logger);
            }
            else
            {
                Log.Revoked(logger, statement.Peer.ToString());
            }
        }
    }

    private static void Require(QueueStatus status)
    {
        if (status != QueueStatus.Ok)
        {
            throw new WetwareException($"the revocation was not stored: {status}");
        }
    }

    private async Task<QueueAnswer> AskAsync(QueueQuery query, bool isLinear)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        return QueueCodec.DecodeAnswer(await read(bytes.WrittenMemory, isLinear).ConfigureAwait(false));
    }
}
