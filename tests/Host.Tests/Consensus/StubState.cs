using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol;
using Wetware.Queue;

namespace Wetware.Host.Tests.Consensus;

/// <summary>A replicated state whose figures a test sets. The first byte of a command is its <see cref="SpaceEffect"/>.</summary>
internal sealed class StubState : IReplicatedState
{
    public ulong Digest => 0;

    public int Level { get; set; } = FeatureLevel.Dates;

    public long Bytes { get; set; }

    public long SharedBytes { get; set; }

    public DiskUse DiskUse { get; set; }

    public bool LacksDate { get; set; }

    public string? MemoryRefusal { get; set; }

    public ulong Clock { get; set; }

    public ClockState Dates { get; set; }

    public (long CopyBytes, long GarbageBytesMax) Compaction { get; private set; }

    public SpaceEffect EffectOf(ReadOnlyMemory<byte> command) => (SpaceEffect)command.Span[0];

    public void LimitCompaction(long copyBytes, long garbageBytesMax) => Compaction = (copyBytes, garbageBytesMax);

    public void Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) =>
        throw new NotSupportedException();

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => throw new NotSupportedException();

    public IStateCapture Capture() => throw new NotSupportedException();

    public Action Load(IStoredBytes snapshot) => throw new NotSupportedException();
}
