using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>
/// An open descriptor of a guest. The base implementations reject reading, writing and setting times, and each subclass overrides what it
/// supports.
/// </summary>
internal abstract class Descriptor
{
    /// <summary>The flag of a descriptor whose reads return EAGAIN instead of waiting.</summary>
    protected const int NonBlocking = 4;

    /// <summary>Raised when the descriptor may have become ready, from any thread. Never raised by one that is always ready.</summary>
    public virtual event Action? Changed
    {
        add { }
        remove { }
    }

    public abstract FileType Type { get; }

    /// <summary>The flags of fd_fdstat_get: append is 1, non-blocking is 4.</summary>
    public int Flags { get; set; }

    public Rights Rights { get; set; } = Rights.Stream;

    /// <summary>The rights that descriptors which are opened through this one can have.</summary>
    public Rights Inheriting { get; set; }

    public virtual FileStatus Status => new(Type);

    public virtual bool CanRead => true;

    public virtual bool CanWrite => true;

    /// <summary>Called before waiting for input. Starts the work that is needed to detect input, such as reading ahead.</summary>
    public virtual void Prepare() { }

    public virtual Errno Read(Span<byte> destination, CancellationToken stopping, out int count)
    {
        count = 0;
        return Errno.BadF;
    }

    public virtual Errno Write(ReadOnlySpan<byte> source, CancellationToken stopping, out int count)
    {
        count = 0;
        return Errno.BadF;
    }

    /// <summary>Sets the access and modification times, in nanoseconds since 1970. Null leaves that time unchanged.</summary>
    public virtual void SetTimes(long? accessed, long? modified) => throw new NotSupportedException();

    public virtual void Flush() { }

    public virtual void Close() { }
}
