using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>A reference-counted handle to stored bytes. Disposing of the last handle disposes of the bytes.</summary>
internal sealed class SharedStoredBytes : IStoredBytes
{
    private readonly IStoredBytes _bytes;
    private readonly StrongBox<int> _references;
    private bool _isDisposed;

    public SharedStoredBytes(IStoredBytes bytes)
        : this(bytes, new(1)) { }

    private SharedStoredBytes(IStoredBytes bytes, StrongBox<int> references)
    {
        _bytes = bytes;
        _references = references;
    }

    public long Length => _bytes.Length;

    /// <summary>Returns another reference. This one must not have been disposed of.</summary>
    public SharedStoredBytes Share()
    {
        Invariant.Check(Interlocked.Increment(ref _references.Value) > 1);
        return new(_bytes, _references);
    }

    public void Read(long position, Span<byte> destination) => _bytes.Read(position, destination);

    public bool TryReadUnverified(long position, Span<byte> destination) => _bytes.TryReadUnverified(position, destination);

    public IStoredBytes? OpenPart(long position) => _bytes.OpenPart(position);

    public void Dispose()
    {
        if (!Interlocked.Exchange(ref _isDisposed, true) && Interlocked.Decrement(ref _references.Value) == 0)
        {
            _bytes.Dispose();
        }
    }
}
