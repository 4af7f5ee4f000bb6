using System.Text;
using Wetware.Rom.Host;

namespace Wetware.Rom.Files;

/// <summary>
/// The folders that the host has opened for the program. WASI knows only paths below one of them, and .NET uses absolute paths. A folder
/// with a relative name, such as <c>out</c>, is at <c>/out</c>, where the program finds it from its first working directory.
/// </summary>
internal sealed unsafe class GrantedFolders
{
    private const int FirstDescriptor = 3;

    private readonly List<(string Prefix, int Descriptor)> _folders = [];

    public GrantedFolders()
    {
        // A tag, and the length of the folder's name.
        var status = stackalloc int[2];
        for (var folder = FirstDescriptor; Native.Call(NativeFunction.FdPrestatGet, folder, (long)status) == Errno.Success; folder++)
        {
            var name = new byte[status[1]];
            fixed (byte* first = name)
            {
                Native.Require(NativeFunction.FdPrestatDirName, folder, (long)first, name.Length);
            }

            _folders.Add((Path.GetFullPath(Encoding.UTF8.GetString(name), "/").TrimEnd('/') + "/", folder));
        }
    }

    /// <summary>Whether an absolute, normalized path is the root, or on the way to a granted folder.</summary>
    public bool IsAncestor(string path) =>
        path == "/" || _folders.Exists(folder => folder.Prefix.StartsWith(path.TrimEnd('/') + "/", StringComparison.Ordinal));

    /// <summary>Finds the innermost folder that contains an absolute, normalized path.</summary>
    /// <returns>The folder's descriptor and the path below it; null if the path is outside all folders.</returns>
    public (int Descriptor, byte[] Path)? Find(string path)
    {
        var (prefix, descriptor) = ("", 0);
        foreach (var folder in _folders)
        {
            if (folder.Prefix.Length > prefix.Length && (path + "/").StartsWith(folder.Prefix, StringComparison.Ordinal))
            {
                (prefix, descriptor) = folder;
            }
        }

        if (prefix.Length == 0)
        {
            return null;
        }

        return (descriptor, Encoding.UTF8.GetBytes(path.Length > prefix.Length ? path[prefix.Length..] : "."));
    }
}
