using Wetware.Queue.Keys;
using Wetware.Queue.Repair;
using Wetware.Queue.Storage;

namespace Wetware.Queue;

/// <summary>
/// Empties chunks (the units in which payloads are stored) that have few live payloads left, so that the use of memory and disk stays
/// proportional to the live bytes.
/// </summary>
internal static class Compaction
{
    /// <summary>
    /// If the chunks have much unused space, moves the live payloads of one sparse chunk to the newest chunk. Takes about a millisecond.
    /// </summary>
    /// <returns>Whether a chunk needed compaction.</returns>
    public static bool Run(QueueState state)
    {
        if (state.Payloads.FindSparse() is not { } chunk)
        {
            return false;
        }

        state.Payloads.CountCopy(chunk.Live);
        Empty(state, chunk);
        return true;
    }

    public static void Empty(QueueState state, Chunk chunk)
    {
        try
        {
            Read(state, chunk, isMoved: true);
        }
        catch (IOException failure)
        {
            state.Payloads.NoteFailedRead(chunk, failure);
        }
    }

    /// <summary>
    /// Reads and verifies all stored payloads. Each chunk is read once, however many queues share it. Payloads that are marked as lost are
    /// no error.
    /// </summary>
    /// <param name="state">The state.</param>
    /// <param name="areMoved">
    /// Whether the payloads are copied to new chunks, so that the files and the snapshot that hold them are not needed any more.
    /// </param>
    /// <param name="skipsDamagedFiles">Whether a chunk whose file fails its checksum is left to the <see cref="DamageSearch"/>.</param>
    /// <exception cref="IOException">A payload is damaged, or cannot be read.</exception>
    public static void ReadAll(QueueState state, bool areMoved, bool skipsDamagedFiles)
    {
        foreach (var chunk in state.Payloads.Chunks.All.Where(static chunk => chunk.IsStored).ToArray())
        {
            if (!skipsDamagedFiles || state.Payloads.TryLoad(chunk))
            {
                Read(state, chunk, areMoved);
                state.Messages.MakeRoom();
            }
        }
    }

    private static void Read(QueueState state, Chunk chunk, bool isMoved)
    {
        for (var (start, left) = (0, chunk.Live); left > 0; )
        {
            var (queue, offset, bytes) = state.Payloads.ReadHeader(chunk, start);
            var isLive =
                queue == LargeValues.Queue
                    ? ReadValue(state, chunk, start, isMoved)
                    : ReadMessage(state, chunk, start, queue, offset, isMoved);
            left -= isLive ? bytes : 0;
            start += bytes;
        }

        Core.Invariant.Check(!isMoved || chunk.Live == 0);
    }

    private static bool ReadMessage(QueueState state, Chunk chunk, int start, int queue, ulong offset, bool isMoved)
    {
        var slot = PayloadOwner.IndexOf(state, queue)?.Find(offset) ?? 0;
        if (slot == 0 || !state.Messages.Read(slot).Payload.IsAt(chunk.Number, start))
        {
            return false;
        }

        if (state.Payloads.Inspect(state.Messages.Read(slot), queue, offset, out var payload) != PayloadHealth.Sound)
        {
            ReadLost(PayloadOwner.Of(state, slot), queue, offset, isMoved);
        }
        else if (isMoved)
        {
            state.MovePayload(slot, payload);
        }

        return true;
    }

    private static bool ReadValue(QueueState state, Chunk chunk, int start, bool isMoved)
    {
        if (state.Keys.OwnerOf(chunk.Number, start) is not { Exists: true } entry)
        {
            return false;
        }

        if (state.Payloads.Inspect(entry.Record.AsMessage, LargeValues.Queue, entry.Revision, out var value) != PayloadHealth.Sound)
        {
            ReadLost(PayloadOwner.Of(state, entry), LargeValues.Queue, entry.Revision, isMoved);
        }
        else if (isMoved)
        {
            state.Keys.Move(entry, value);
        }

        return true;
    }

    private static void ReadLost(PayloadOwner owner, int queue, ulong offset, bool isMoved)
    {
        if (owner.Inspect(out var remains) is not PayloadHealth.Lost and var health)
        {
            throw new DamagedRecordException(new(queue, offset, owner.Place, health));
        }

        if (isMoved)
        {
            owner.Move(remains, isLost: true);
        }
    }
}
