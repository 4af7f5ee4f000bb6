using Wetware.Core.Files;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// A folder on a real disk that is never changed: writes stay in memory. So the normal recovery code can check a log without changing it.
/// Not safe for concurrent use.
/// </summary>
internal sealed class OverlayFileSystem : IFileSystem, IDisposable
{
    private readonly string _folder;
    private readonly Dictionary<string, OverlayFile> _files = [with(StringComparer.Ordinal)];

    /// <summary>Opens a folder, which must exist.</summary>
    public OverlayFileSystem(string folder)
    {
        _folder = Path.GetFullPath(folder);
        foreach (var path in Directory.EnumerateFiles(_folder))
        {
            if (Path.GetFileName(path) != FileNames.Lock)
            {
                _files.Add(Path.GetFileName(path), new OverlayFile(path));
            }
        }
    }

    /// <inheritdoc/>
    public string Name => _folder;

    /// <inheritdoc/>
    public IReadOnlyList<string> List() => [.. _files.Keys];

    /// <inheritdoc/>
    public IFile Open(string name) =>
        _files.TryGetValue(name, out var file) ? file : throw new FileNotFoundException($"there is no file {name} in {_folder}");

    /// <inheritdoc/>
    public IFile Create(string name, long bytes) => _files[name] = new OverlayFile(null);

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        _files.Remove(from, out var file);
        _files[to] = file!;
    }

    /// <inheritdoc/>
    public void Delete(string name) => _files.Remove(name);

    /// <inheritdoc/>
    public void SyncFolder()
    {
        // Nothing needs to be durable.
    }

    /// <inheritdoc/>
    public IDisposable Lock(string name)
    {
        var path = Path.Combine(_folder, name);
        try
        {
            return File.Exists(path)
                ? FileLock.Take(File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.None), path)
                : new MemoryStream();
        }
        catch (IOException failure)
        {
            throw new DataFolderLockedException($"{_folder} is in use by another process; stop that process first", failure);
        }
    }

    /// <inheritdoc/>
    public IBackgroundWork Start(Action work)
    {
        work();
        return new Done();
    }

    /// <summary>Closes the files.</summary>
    public void Dispose()
    {
        foreach (var file in _files.Values)
        {
            file.Dispose();
        }
    }

    private sealed class Done : IBackgroundWork
    {
        public bool IsDone => true;

        public void Wait()
        {
            // There is nothing to wait for: Start has already run the work synchronously.
        }
    }

    private sealed class OverlayFile(string? path) : IFile
    {
        private const int PageBytes = 1 << 16;

        private readonly Dictionary<long, byte[]> _pages = [];
        private IFile? _below;

        public long Length { get; private set; } = path is null ? 0 : new FileInfo(path).Length;

        // The underlying file on disk. It is open only while in use, because a folder can have more files than a process has descriptors.
        private IFile? Below => _below ??= path is null ? null : DiskFileSystem.OpenToRead(path);

        public int ReadAt(Span<byte> destination, long offset)
        {
            var total = (int)Math.Clamp(Length - offset, 0, destination.Length);
            for (var done = 0; done < total; )
            {
                var (page, skip) = Math.DivRem(offset + done, PageBytes);
                var part = destination.Slice(done, (int)Math.Min(PageBytes - skip, total - done));
                if (_pages.TryGetValue(page, out var written))
                {
                    written.AsSpan((int)skip, part.Length).CopyTo(part);
                }
                else
                {
                    part[(Below?.ReadAt(part, offset + done) ?? 0)..].Clear();
                }

                done += part.Length;
            }

            return total;
        }

        public void WriteAt(ReadOnlySpan<byte> source, long offset)
        {
            Length = Math.Max(Length, offset + source.Length);
            for (var done = 0; done < source.Length; )
            {
                var (page, skip) = Math.DivRem(offset + done, PageBytes);
                var part = source.Slice(done, (int)Math.Min(PageBytes - skip, source.Length - done));
                if (!_pages.TryGetValue(page, out var written) && (path is not null || part.ContainsAnyExcept((byte)0)))
                {
                    written = new byte[PageBytes];
                    _ = Below?.ReadAt(written, page * PageBytes);
                    _pages.Add(page, written);
                }

                if (written is not null)
                {
                    part.CopyTo(written.AsSpan((int)skip));
                }

                done += part.Length;
            }
        }

        public void Sync()
        {
            // Nothing needs to be durable.
        }

        public void Dispose()
        {
            _below?.Dispose();
            _below = null;
        }
    }
}
