using Wetware.Core;

namespace Wetware.Queue.Keys;

/// <summary>
/// The parts (separate files) in which the last snapshot has stored keys, so that the next one can refer to them. Commands do not update
/// this list: a snapshot finds the outdated parts by the versions of the key tree's leaves that they cover. Between <see cref="Freeze"/>
/// and <see cref="Release"/>, this object belongs to the thread that writes the snapshot. Not replicated.
/// </summary>
/// <param name="options">Decides from which size on a state has parts, and how large they are.</param>
internal sealed class KeyParts(PayloadOptions options) : IDisposable
{
    private readonly List<KeyPart> _parts = [];
    private long _writtenBytes;
    private bool _isFrozen;
    private bool _isDisposed;

    public IReadOnlyList<KeyPart> All => _parts;

    /// <summary>A leaf whose version is at most this one has not changed since the last snapshot or load.</summary>
    public int CleanVersion { get; set; }

    /// <summary>The number of leaf bytes at which a part is full.</summary>
    public int FullBytes => Math.Min(options.ChunkBytes, Limits.PayloadChunkBytes);

    /// <summary>Whether the frozen state is large enough for parts.</summary>
    public bool IsLarge { get; private set; }

    /// <summary>Bytes of the new parts of the snapshot in progress. Any thread can read it.</summary>
    public long WrittenBytes => Volatile.Read(ref _writtenBytes);

    /// <summary>Releases the files, as soon as no snapshot needs them.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        if (!_isFrozen)
        {
            Drop(static _ => true);
        }
    }

    /// <summary>Lists a part that was loaded or written. This object then owns its file.</summary>
    public void Add(KeyPart part)
    {
        Invariant.Check(part is { Count: > 0, Leaves.Length: > 0 });
        _parts.Add(part);
        Interlocked.Add(ref _writtenBytes, _isFrozen ? part.File.Length : 0);
    }

    /// <summary>Removes some parts, and releases their files.</summary>
    public void Drop(Predicate<KeyPart> matches) =>
        _parts.RemoveAll(part =>
        {
            var isDropped = matches(part);
            if (isDropped)
            {
                part.File.Dispose();
            }

            return isDropped;
        });

    /// <summary>Hands this object to the writer of a snapshot.</summary>
    /// <param name="stateBytes">The total bytes of the state's keys and payloads, which decide whether the snapshot has parts.</param>
    public KeyParts Freeze(long stateBytes)
    {
        Invariant.Check(!_isFrozen);
        _isFrozen = true;
        IsLarge = stateBytes > options.CopiedBytesMax;
        return this;
    }

    /// <summary>
    /// Takes this object back from the snapshot's writer. If the snapshot failed, its new parts are dropped, because the disk may be full.
    /// </summary>
    public void Release()
    {
        Invariant.Check(_isFrozen);
        _isFrozen = false;
        Volatile.Write(ref _writtenBytes, 0);
        Drop(part => _isDisposed || part.Version > CleanVersion);
    }
}
