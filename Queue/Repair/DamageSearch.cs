using Wetware.Queue.Keys;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Repair;

/// <summary>
/// Finds the payloads in chunks (units of storage) that are suspected of damage, and moves those that are readable out of damaged files. It
/// goes through the indexes of messages and keys, because the record headers in a damaged file cannot be trusted. It works in bounded
/// steps, between which commands are applied.
/// </summary>
internal sealed class DamageSearch(QueueState state)
{
    /// <summary>The work that one step does, counted in messages and keys visited: about a millisecond.</summary>
    private const int EffortMax = 16 << 10;

    /// <summary>The work that one disk read counts as. Every <see cref="BytesPerEffort"/> bytes read add one more unit.</summary>
    private const int ReadEffort = 64;
    private const int BytesPerEffort = 256;

    /// <summary>
    /// The queue numbers that are still to be searched; negative for the blocks of a packed queue, and 0 for the values of keys. The first
    /// is being searched.
    /// </summary>
    private readonly Queue<int> _queues = new();
    private ulong _offset;
    private byte[] _key = [];
    private int _effort;

    /// <summary>Continues the search for one step. It pauses while the list of damaged records is full.</summary>
    /// <returns>Whether another step can find more.</returns>
    public bool Step()
    {
        if (_queues.Count == 0 && !TryBegin())
        {
            return false;
        }

        for (_effort = 0; HasRoom && _queues.TryPeek(out var queue); _effort++)
        {
            if (queue == LargeValues.Queue ? SearchKeys() : SearchMessages(queue))
            {
                (_, _offset, _key) = (_queues.Dequeue(), 0, []);
            }
        }

        return !state.Payloads.IsDamagedFull;
    }

    private bool HasRoom => _effort < EffortMax && !state.Payloads.IsDamagedFull;

    private bool TryBegin()
    {
        var isAny = false;
        foreach (var chunk in state.Payloads.Chunks.Items)
        {
            if (chunk.File is { IsDamaged: true })
            {
                chunk.MarkDamaged();
            }

            chunk.IsSearched = Interlocked.Exchange(ref chunk.IsSuspect, false);
            isAny |= chunk.IsSearched;
        }

        if (!isAny)
        {
            return false;
        }

        foreach (var queue in state.Queues.All)
        {
            _queues.Enqueue(queue.Number);
            _queues.Enqueue(-queue.Number);
        }

        _queues.Enqueue(LargeValues.Queue);
        return true;
    }

    /// <returns>Whether the queue has been searched to its end.</returns>
    private bool SearchMessages(int queue)
    {
        for (var index = PayloadOwner.IndexOf(state, queue); HasRoom; _offset++, _effort++)
        {
            if (index?.FindFrom(_offset) is not ({ } slot and not 0))
            {
                return true;
            }

            _offset = state.Messages.OffsetOf(slot);
            if (IsSearched(state.Messages.Read(slot).Payload))
            {
                Rescue(PayloadOwner.Of(state, slot));
            }
        }

        return false;
    }

    /// <returns>Whether all keys have been searched.</returns>
    private bool SearchKeys()
    {
        for (var entry = state.Keys.From(_key); entry.Exists; entry = state.Keys.Next(), _effort++)
        {
            if (!HasRoom)
            {
                _key = entry.Key.ToArray();
                return false;
            }

            if (IsSearched(entry.Record.Large))
            {
                // Moving the value changes its leaf of the key tree, so the search starts again at the next possible key.
                _key = [.. entry.Key, 0];
                Rescue(PayloadOwner.Of(state, entry));
                return false;
            }
        }

        return true;
    }

    private bool IsSearched(PayloadLocation place) => place.Length > 0 && state.Payloads.Chunks[place.Chunk].IsSearched;

    private void Rescue(PayloadOwner owner)
    {
        var health = owner.Inspect(out var payload);
        _effort += ReadEffort + (payload.Length / BytesPerEffort);
        if (state.Payloads.Chunks[owner.Place.Chunk].IsDamaged && health is PayloadHealth.Sound or PayloadHealth.Lost)
        {
            owner.Move(payload, isLost: health == PayloadHealth.Lost);
        }
    }
}
