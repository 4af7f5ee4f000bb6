using Microsoft.Win32.SafeHandles;

namespace Wetware.Wasm.Platform;

/// <summary>
/// A path below a folder that passes through no symbolic link, even if another process replaces a component by a link. On Linux, each
/// component is opened in turn, and the path refers to the last one's descriptor. On other systems, it is the plain path.
/// </summary>
internal sealed class PinnedPath : IDisposable
{
    private readonly SafeFileHandle? _handle;

    /// <exception cref="IOException">A component is missing, or one before the last is no folder.</exception>
    public PinnedPath(string root, params ReadOnlySpan<string> inside)
    {
        if (!LinuxFiles.IsAvailable || inside.IsEmpty)
        {
            Name = Path.Combine([root, .. inside]);
            return;
        }

        _handle = LinuxFiles.Pin(LinuxFiles.ByPath, Path.Combine(root, inside[0]));
        foreach (var component in inside[1..])
        {
            using var parent = _handle;
            _handle = LinuxFiles.Pin((int)parent.DangerousGetHandle(), component);
        }

        Name = $"/proc/self/fd/{_handle.DangerousGetHandle()}";
    }

    /// <summary>
    /// A path that opens the pinned entry, or entries below it, until this object is disposed. Opening fails if the entry is a link.
    /// </summary>
    public string Name { get; }

    /// <summary>The path of the pinned folder itself, for system calls that do not follow a link at the end of a path.</summary>
    public string Itself => _handle is null ? Name : Name + "/.";

    public void Dispose() => _handle?.Dispose();
}
