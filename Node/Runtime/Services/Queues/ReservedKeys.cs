using System.Buffers;
using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>The replicated keys of one service of the nodes. Sessions cannot reach them. Safe for concurrent use.</summary>
/// <param name="service">Its name, with which the keys start.</param>
/// <param name="commands">Carries out commands, exactly once each.</param>
/// <param name="read">Answers a query linearizably.</param>
internal sealed class ReservedKeys(string service, IQueueCommands commands, Func<ReadOnlyMemory<byte>, Task<byte[]>> read)
{
    private readonly string _start = $"{GrantText.Reserved}{service}/";

    /// <summary>The whole key, for an operation.</summary>
    public byte[] Key(string name) => Encoding.UTF8.GetBytes(_start + name);

    public async Task<KeyEntry?> GetAsync(string name) =>
        (await AskAsync(QueueQuery.Get(Key(name))).ConfigureAwait(false)).Keys.Select(Entry).FirstOrDefault();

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

    /// <summary>Returns false if a key has another revision than expected.</summary>
    public async Task<bool> CommitAsync(IReadOnlyList<QueueOperation> operations, CancellationToken cancellationToken)
    {
        Invariant.Check(operations.Count is > 0 and <= QueueLimits.OperationsMax);
        var status = (await commands.ExecuteAsync(QueueCommand.Transact(operations), cancellationToken).ConfigureAwait(false)).Status;
        QueueFailures.ThrowUnlessOk(status == QueueStatus.KeyChanged ? QueueStatus.Ok : status, service);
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
        var answer = QueueCodec.DecodeAnswer(await read(bytes.WrittenMemory).ConfigureAwait(false));
        QueueFailures.ThrowUnlessOk(answer.Status, service);
        return answer;
    }
}
