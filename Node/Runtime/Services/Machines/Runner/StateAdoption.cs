using Wetware.Core;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Collects, from the log, the state of one replica that all replicas adopt. Only the machine's thread uses it.
/// </summary>
/// <remarks>
/// Entry 20 asks member 1 for its state. Member 1 saves the state that it has after entry 20, and proposes it in parts, which become the
/// entries 22 and 24. Entries 21 and 23 are commands. At entry 24, each replica loads the state into a new instance, and applies the
/// entries 21 to 24 again. No replica saves its state in between, so one that restarts finds all these entries in its log or its snapshot.
/// </remarks>
/// <param name="asked">The entry that asks for the state.</param>
/// <param name="askedAt">Its time, in Unix milliseconds.</param>
internal sealed class StateAdoption(LogIndex asked, ulong askedAt)
{
    /// <summary>The size of a part.</summary>
    public const int PartBytes = 512 << 10;

    /// <summary>The largest state that can be adopted. Each replica holds it in one array.</summary>
    public const int StateBytesMax = 1 << 30;

    /// <summary>The bytes of other entries after which an adoption is given up, on all replicas at the same entry.</summary>
    private const int BetweenBytesMax = 64 << 20;

    /// <summary>The time without a part after which it is given up likewise, because the source has probably stopped.</summary>
    private const ulong SilenceMilliseconds = 120_000;

    private readonly List<byte[]> _parts = [];
    private readonly List<(LogIndex Index, ulong Time, byte[] Entry)> _between = [];
    private ulong _heardAt = askedAt;
    private int _stateBytes;
    private long _betweenBytes;

    public LogIndex Asked => asked;

    /// <summary>Whether a part has arrived.</summary>
    public bool HasBegun => _parts.Count > 0;

    public bool IsComplete { get; private set; }

    /// <summary>The entries after <see cref="Asked"/>. Parts have only their headers.</summary>
    public IReadOnlyList<(LogIndex Index, ulong Time, byte[] Entry)> Between => _between;

    /// <summary>Takes the next entry. Returns false if the adoption is given up.</summary>
    public bool TryAdd(LogIndex index, ulong time, ReadOnlySpan<byte> entry)
    {
        var request = MachineRequest.Read(entry);
        if (request.Kind == MachineRequestKind.AdoptedPart)
        {
            AddPart(request, time, entry[MachineRequest.Bytes..]);
            entry = entry[..MachineRequest.Bytes];
        }

        _between.Add((index, time, entry.ToArray()));
        _betweenBytes += entry.Length;
        return _betweenBytes <= BetweenBytesMax && _stateBytes <= StateBytesMax && time <= _heardAt + SilenceMilliseconds;
    }

    public MemoryStream OpenState()
    {
        var state = new MemoryStream(_stateBytes);
        _parts.ForEach(part => state.Write(part));
        state.Position = 0;
        return state;
    }

    private void AddPart(MachineRequest request, ulong time, ReadOnlySpan<byte> part)
    {
        if (request == MachineRequests.AdoptedPart(asked, _stateBytes, isLast: true))
        {
            IsComplete = true;
        }
        else if (request != MachineRequests.AdoptedPart(asked, _stateBytes, isLast: false))
        {
            // It is a repetition, or belongs to an earlier adoption.
            return;
        }

        _parts.Add(part.ToArray());
        _stateBytes += part.Length;
        _heardAt = time;
    }
}
