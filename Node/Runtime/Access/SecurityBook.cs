using System.Buffers;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Access;

/// <summary>
/// Carries the security options into backups. A node stores its <see cref="SecurityRecord"/> under a reserved key of the key-value store
/// before it provides a backup. That write is an ordinary command, so members of every release can apply it. Safe for concurrent use.
/// </summary>
/// <param name="own">The options of this node.</param>
/// <param name="commands">Carries out commands, exactly once each.</param>
/// <param name="read">Answers a query: either linearizable, or from the current state of this replica.</param>
/// <param name="logger">Logs a failure to store the record.</param>
/// <param name="time">The clock of the node.</param>
internal sealed class SecurityBook(
    SecurityRecord own,
    IQueueCommands commands,
    Func<ReadOnlyMemory<byte>, bool, Task<byte[]>> read,
    ILogger logger,
    TimeProvider time
)
{
    private static readonly byte[] s_key = "ww/security"u8.ToArray();
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    /// <summary>Like <see cref="ReadAsync"/>, for a state that is loaded offline, such as a backup.</summary>
    /// <param name="ask">Answers a query.</param>
    public static SecurityRecord Read(Func<QueueQuery, QueueAnswer> ask) =>
        ask(QueueQuery.Get(s_key)).Keys is [var stored]
            ? SecurityRecord.Parse(Encoding.UTF8.GetString(stored.Value.Span))
            : new() { IsClosed = HasRules(ask) };

    /// <summary>Whether a state that is loaded offline has ever had a policy or a revocation.</summary>
    public static bool HasRules(Func<QueueQuery, QueueAnswer> ask) =>
        ask(QueueQuery.Find(PolicyBook.Queue)).Queue is not null || ask(QueueQuery.Find(RevocationBook.Queue)).Queue is not null;

    /// <summary>
    /// Reads the authority's chain of keys from a state that is loaded offline, starting at <c>recorded</c>, the authority in the security
    /// record.
    /// </summary>
    public static Authorities ReadAuthorities(Func<QueueQuery, QueueAnswer> ask, string ns, PeerId recorded)
    {
        var authorities = new Authorities(ns, recorded);
        var queue = recorded.IsNone ? null : ask(QueueQuery.Find(RevocationBook.Queue)).Queue;
        var next = 0UL;
        while (queue is { } found && ask(QueueQuery.Scan(found.Id, next, QueueLimits.ScanCountMax)).Entries is [_, ..] page)
        {
            foreach (var entry in page)
            {
                authorities.Accept(entry.Payload.Span);
            }

            next = page[^1].Offset + 1;
        }

        return authorities;
    }

    /// <summary>Gives the revocations and key successions that this replica stores to <c>authorities</c>.</summary>
    public Task ReadStatementsAsync(Authorities authorities) =>
        new RevocationBook(commands, read, authorities, PeerId.None, NullLogger.Instance).ReadAsync(isLinear: false);

    /// <summary>
    /// Reads the stored security record. If there is none, the cluster counts as closed (admitting only known keys) if it has stored a
    /// policy or revocations, because only a closed cluster does that.
    /// </summary>
    /// <param name="isLinear">Whether to ask the leader for the latest state first.</param>
    public async Task<SecurityRecord> ReadAsync(bool isLinear) =>
        (await AskAsync(QueueQuery.Get(s_key), isLinear).ConfigureAwait(false)).Keys is [var stored]
            ? SecurityRecord.Parse(Encoding.UTF8.GetString(stored.Value.Span))
            : new()
            {
                IsClosed =
                    await ExistsAsync(PolicyBook.Queue).ConfigureAwait(false)
                    || await ExistsAsync(RevocationBook.Queue).ConfigureAwait(false),
            };

    /// <summary>
    /// Stores this node's security record if the replicated one differs. If the cluster refuses the write, the backup still proceeds.
    /// </summary>
    /// <exception cref="WetwareException">There is no leader.</exception>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        if (await ReadAsync(isLinear: true).ConfigureAwait(false) == own)
        {
            return;
        }

        using var limit = cancellationToken.WithTimeout(s_timeout, time);
        try
        {
            var put = QueueCommand.Transact(QueueOperation.Put(s_key, Encoding.UTF8.GetBytes(own.ToText())));
            QueueFailures.ThrowUnlessOk((await commands.ExecuteAsync(put, limit.Token).ConfigureAwait(false)).Status, "security");
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Log.SecurityNotSaved(logger, "the backup", failure.Message);
        }
    }

    private async Task<bool> ExistsAsync(string queue) =>
        (await AskAsync(QueueQuery.Find(queue), isLinear: false).ConfigureAwait(false)).Queue is not null;

    private async Task<QueueAnswer> AskAsync(QueueQuery query, bool isLinear)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        return QueueCodec.DecodeAnswer(await read(bytes.WrittenMemory, isLinear).ConfigureAwait(false));
    }
}
