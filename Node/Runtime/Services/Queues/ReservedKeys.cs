using System.Buffers;
using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>
/// The internal keys of one service in the replicated key-value store. Clients cannot reach them. Safe for concurrent use.
/// </summary>
public sealed class ReservedKeys
{
    private readonly string _service;
    private readonly string _start;
    private readonly IQueueCommands _commands;
    private readonly Func<ReadOnlyMemory<byte>, Task<byte[]>> _read;

    /// <param name="service">The name of the service, which is part of the prefix of its keys.</param>
    /// <param name="commands">Carries out commands, exactly once each.</param>
    /// <param name="read">Answers a query.</param>
    internal ReservedKeys(string service, IQueueCommands commands, Func<ReadOnlyMemory<byte>, Task<byte[]>> read)
    {
        _service = service;
        _start = $"{GrantText.Reserved}{service}/";
        _commands = commands;
        _read = read;
    }

    /// <summary>Returns the full key for a name, including the service's prefix.</summary>
    public byte[] Key(string name) => Encoding.UTF8.GetBytes(_start + name);

    /// <summary>Returns a key with its value; null if it does not exist.</summary>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public async Task<KeyEntry?> GetAsync(string name) =>
        (await AskAsync(QueueQuery.Get(Key(name))).ConfigureAwait(false)).Keys.Select(Entry).FirstOrDefault();

    /// <summary>Returns the keys with a prefix, in the order of their bytes.</summary>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public async Task<List<KeyEntry>> ListAsync(string prefix)
    {
        var all = new List<KeyEntry>();
        QueueAnswer page;
        do
        {
            page = await AskAsync(QueueQuery.List(Key(prefix), all.Count > 0 ? Key(all[^1].Key) : [], isReserved: true))
                .ConfigureAwait(false);
            all.AddRange(page.Keys.Select(Entry));
        } while (!page.IsLast && page.Keys.Count > 0);

        return all;
    }

    /// <summary>Commits all operations or none. Returns false if a key has another revision than expected.</summary>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public async Task<bool> CommitAsync(IReadOnlyList<QueueOperation> operations, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfZero(operations.Count, nameof(operations));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(operations.Count, QueueLimits.OperationsMax, nameof(operations));
        var status = (await _commands.ExecuteAsync(QueueCommand.Transact(operations), cancellationToken).ConfigureAwait(false)).Status;
        QueueFailures.ThrowUnlessOk(status == QueueStatus.KeyChanged ? QueueStatus.Ok : status, _service);
        return status == QueueStatus.Ok;
    }

    private KeyEntry Entry(KeyValue key)
    {
        var whole = Encoding.UTF8.GetString(key.Key.Span);
        Invariant.Check(whole.StartsWith(_start, StringComparison.Ordinal));
        return new KeyEntry(whole[_start.Length..], key.Value, key.Revision, null);
    }

    private async Task<QueueAnswer> AskAsync(QueueQuery query)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        var answer = QueueCodec.DecodeAnswer(await _read(bytes.WrittenMemory).ConfigureAwait(false));
        QueueFailures.ThrowUnlessOk(answer.Status, _service);
        return answer;
    }
}
