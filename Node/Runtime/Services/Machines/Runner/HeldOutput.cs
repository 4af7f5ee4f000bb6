using System.Buffers;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>Keeps the start of a snapshot in memory until it is released, so that something else can still be written in its place.</summary>
internal sealed class HeldOutput(IBufferWriter<byte> output) : IBufferWriter<byte>
{
    private ArrayBufferWriter<byte>? _held = new();
    private bool _isDue;

    private IBufferWriter<byte> Target => _held ?? output;

    public void Advance(int count)
    {
        Target.Advance(count);
        if (_isDue)
        {
            Release();
        }
    }

    public Memory<byte> GetMemory(int sizeHint = 0) => Target.GetMemory(sizeHint);

    public Span<byte> GetSpan(int sizeHint = 0) => Target.GetSpan(sizeHint);

    /// <summary>Releases it within a write, where the writer can tell a failure of the output from its own.</summary>
    public void ReleaseAtNextWrite() => _isDue = true;

    /// <summary>Passes on what it holds, and from then on each write.</summary>
    public void Release()
    {
        if (_held is { } held)
        {
            _held = null;
            output.Write(held.WrittenSpan);
        }
    }
}
