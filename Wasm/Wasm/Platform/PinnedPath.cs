using Microsoft.Win32.SafeHandles;

namespace Wetware.Wasm.Platform;

/// <summary>
/// A path below a folder that passes through no symbolic link, even if another process replaces a component by a link. On Linux, each
/// component is opened in turn, and the path refers to the last one's descriptor. On other systems, it is the plain path.
/// </summary>
internal sealed class PinnedPath : IDisposable
{
    private readonly SafeFileHandle? _handle;

    /// <summary>Pins an entry of a folder that is pinned already.</summary>
    /// <exception cref="IOException">The entry is missing.</exception>
    public PinnedPath(string entry)
    {
        _handle = LinuxFiles.IsAvailable ? LinuxFiles.Pin(LinuxFiles.ByPath, entry) : null;
        Name = _handle is null ? entry : NameOf(_handle);
    }

    /// <exception cref="IOException">The root has been replaced, a component is missing, or one before the last is no folder.</exception>
    public PinnedPath(RootFolder root, params ReadOnlySpan<string> inside)
    {
        if (!LinuxFiles.IsAvailable)
        {
            Name = Path.Combine([root.Path, .. inside]);
            return;
        }

        _handle = LinuxFiles.Pin(LinuxFiles.ByPath, root.Path);
        var status = HostFiles.Status(_handle, root.Path);
        if ((status.Type, status.Device, status.Inode) != (FileType.Directory, root.Device, root.Inode))
        {
            _handle.Dispose();
            throw new DirectoryNotFoundException();
        }

        foreach (var component in inside)
        {
            using var parent = _handle;
            _handle = LinuxFiles.Pin((int)parent.DangerousGetHandle(), component);
        }

        Name = NameOf(_handle);
    }

    /// <summary>
    /// A path that opens the pinned entry, or entries below it, until this object is disposed. Opening fails if the entry is a link.
    /// </summary>
    public string Name { get; }

    /// <summary>The path of the pinned folder itself, for system calls that do not follow a link at the end of a path.</summary>
    public string Itself => _handle is null ? Name : Name + "/.";

    public void Dispose() => _handle?.Dispose();

    private static string NameOf(SafeFileHandle handle) => $"/proc/self/fd/{handle.DangerousGetHandle()}";
}
