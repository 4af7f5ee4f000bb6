using System.Buffers;
using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Access;

/// <summary>
/// The revocations of the cluster: they are stored as messages of a reserved replicated queue, which no client consumes. Each is a
/// statement that the certificate authority has signed, so messages from anyone else have no effect. Safe for concurrent use.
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
    /// <summary>The name of the reserved queue.</summary>
    public const string Queue = "ww/revocations";

    private readonly Lock _gate = new();
    private ulong _next;

    /// <summary>
    /// Stores a revocation, or a statement that names a successor key of the authority. It has no effect on any node before it is stored.
    /// </summary>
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

        // Check again after storing: the signing key may have been replaced meanwhile.
        await ReadAsync(isLinear: true).ConfigureAwait(false);
        authorities.Check(statement.Bytes.Span);
    }

    /// <summary>Reads the statements that were stored since the last call, and gives them to <c>Authorities</c>.</summary>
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

    /// <summary>Applies a statement that was copied from another node. Replication may deliver it to this node much later.</summary>
    public void Accept(ReadOnlySpan<byte> statement)
    {
        lock (_gate)
        {
            Tell(authorities.Accept(statement));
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
