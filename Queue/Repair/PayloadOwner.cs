using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Keys;
using Wetware.Queue.Messages;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Repair;

/// <summary>
/// The message, key or block of a packed queue (many small messages stored together) to which a payload belongs. Valid until the state
/// changes.
/// </summary>
internal sealed class PayloadOwner
{
    private readonly QueueState _state;
    private readonly Message _message;
    private readonly int _queue;
    private readonly ulong _offset;
    private readonly byte[] _key;

    private PayloadOwner(QueueState state, in Message message, int queue, ulong offset, byte[] key) =>
        (_state, _message, _queue, _offset, _key) = (state, message, queue, offset, key);

    public PayloadLocation Place => _message.Payload;

    /// <summary>The messages of a queue, or its blocks if the number is negative; null if there are none.</summary>
    public static OffsetIndex? IndexOf(QueueState state, int queue) =>
        queue < 0 ? QueueOf(state, queue)?.Backlog?.Blocks.Index : QueueOf(state, queue)?.Index;

    public static LiveQueue? QueueOf(QueueState state, int queue) => state.Queues.FindAny(new QueueId((uint)Math.Abs((long)queue)));

    public static PayloadOwner Of(QueueState state, int slot) =>
        new(state, state.Messages.Read(slot), state.Messages.QueueOf(slot), state.Messages.OffsetOf(slot), []);

    public static PayloadOwner Of(QueueState state, KeyEntry entry) =>
        new(state, entry.Record.AsMessage, LargeValues.Queue, entry.Revision, entry.Key.ToArray());

    public static PayloadOwner Of(QueueState state, in DamagedRecord record) =>
        record.Queue == LargeValues.Queue
            ? Of(state, state.Keys.OwnerOf(record.Place.Chunk, record.Place.Start))
            : Of(state, IndexOf(state, record.Queue)!.Find(record.Offset));

    /// <summary>Finds an owner by the fields of a <see cref="DamagedPayload"/>; null if there is none, or it has no payload.</summary>
    public static PayloadOwner? Find(QueueState state, int queue, ulong offset, ReadOnlySpan<byte> key)
    {
        var owner =
            queue != LargeValues.Queue ? (IndexOf(state, queue)?.Find(offset) is { } slot and not 0 ? Of(state, slot) : null)
            : state.Keys.Find(key) is { Exists: true } entry && entry.Revision == offset ? Of(state, entry)
            : null;
        return owner is { Place.Length: > 0 } ? owner : null;
    }

    /// <summary>
    /// Gives a message whose payload was just stored a new payload hash, and marks the payload as lost. This changes the digest (the hash
    /// of the replicated state).
    /// </summary>
    public static void InheritDamage(QueueState state, int slot, uint hash)
    {
        state.Messages.Unseal(slot);
        state.Messages[slot].PayloadHash = hash;
        state.Messages.Seal(slot);
        state.Payloads.MarkLost(state.Messages.Read(slot).Payload);
    }

    /// <inheritdoc cref="PayloadStore.Inspect"/>
    public PayloadHealth Inspect(out ReadOnlySpan<byte> payload) => _state.Payloads.Inspect(_message, _queue, _offset, out payload);

    public bool Matches(ReadOnlySpan<byte> payload) => PayloadRecord.Matches(payload, _message);

    /// <summary>
    /// Stores the payload in a new place, and frees the old one. Only this replica does so, and therefore its digest must not change.
    /// </summary>
    public void Move(ReadOnlySpan<byte> payload, bool isLost)
    {
        Invariant.Check(payload.Length == Place.Length);
        var hashes = (_state.Messages.HashSum, _state.Keys.HashSum);
        if (_queue == LargeValues.Queue)
        {
            _state.Keys.Move(_state.Keys.Find(_key), payload);
        }
        else
        {
            _state.MovePayload(IndexOf(_state, _queue)!.Find(_offset), payload);
        }

        Invariant.Check(hashes == (_state.Messages.HashSum, _state.Keys.HashSum));
        if (isLost)
        {
            _state.Payloads.MarkLost(Find(_state, _queue, _offset, _key)!.Place);
        }
    }

    public DamagedPayload Describe(PayloadHealth health)
    {
        var name =
            _queue == LargeValues.Queue
                ? $"the value of key '{Encoding.UTF8.GetString(_key)}'"
                : $"{(_queue < 0 ? "block" : "message")} {_offset} of queue '{Encoding.UTF8.GetString(QueueOf(_state, _queue)!.Name)}'";
        return new DamagedPayload(_queue, _offset, _key, name) { IsInDamagedFile = health != PayloadHealth.Lost };
    }
}
