using System.Runtime.InteropServices;
using Wetware.Core.Files;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>
/// Resolves a guest's path below a folder, component by component. It follows links itself, so neither "..", an absolute path nor a link
/// can lead outside. A <see cref="PinnedPath"/> keeps the result inside the folder even if another process replaces a component by a link
/// meanwhile.
/// </summary>
internal static class PathResolver
{
    private const int LinksMax = 40;
    private const int ComponentsMax = 1024;

    /// <param name="folder">Where the path starts.</param>
    /// <param name="path">The guest's path.</param>
    /// <param name="followLast">Whether a link at the end of the path is followed.</param>
    /// <param name="then">Runs with the result, unless the path is refused.</param>
    public static Errno Resolve(DirectoryDescriptor folder, string path, bool followLast, Func<ResolvedPath, Errno> then)
    {
        var waiting = new Stack<string>();
        return path.Length == 0 || folder.IsReplaced ? Errno.NoEnt
            : path.Contains('\0', StringComparison.Ordinal) ? Errno.IlSeq
            : !Expand(path, waiting) ? Errno.NotCapable
            : Walk(folder, waiting, followLast, path.EndsWith('/'), then);
    }

    private static Errno Walk(
        DirectoryDescriptor folder,
        Stack<string> waiting,
        bool followLast,
        bool needsFolder,
        Func<ResolvedPath, Errno> then
    )
    {
        List<string> inside = [.. folder.Inside];
        for (var links = 0; waiting.TryPop(out var component); )
        {
            if (component is "." or "..")
            {
                // ".." must not leave the folder at which the path starts, even if that folder lies inside a larger preopened folder.
                var depth = component == "." ? inside.Count : inside.Count - 1;
                if (depth < folder.Inside.Length)
                {
                    return Errno.NotCapable;
                }

                CollectionsMarshal.SetCount(inside, depth);
                continue;
            }

            var host = Path.Combine([folder.Root.Path, .. inside, component]);
            var (type, isLast) = (HostFiles.Status(host)?.Type, waiting.Count == 0);
            if (type == FileType.SymbolicLink && (!isLast || followLast))
            {
                if (++links > LinksMax || waiting.Count > ComponentsMax)
                {
                    return Errno.Loop;
                }

                if (new FileInfo(host).LinkTarget is not { Length: > 0 } target || !Expand(target, waiting))
                {
                    return Errno.NotCapable;
                }

                needsFolder |= isLast && target.EndsWith('/');
            }
            else if (type == FileType.Directory || (isLast && (type is null || !needsFolder)))
            {
                inside.Add(component);
            }
            else
            {
                return type is null ? Errno.NoEnt : Errno.NotDir;
            }
        }

        Core.Invariant.Check(inside.Count >= folder.Inside.Length);
        using var parent = new PinnedPath(folder.Root, [.. inside.SkipLast(1)]);
        return then(new ResolvedPath(folder, [.. inside], needsFolder, parent.Itself));
    }

    /// <summary>Pushes a path's components on the stack, the first one on top. Returns false for an absolute path.</summary>
    private static bool Expand(string path, Stack<string> waiting)
    {
        if (path[0] == '/' || Path.IsPathRooted(path))
        {
            return false;
        }

        var components = path.Split('/');
        for (var i = components.Length - 1; i >= 0; i--)
        {
            if (OperatingSystem.IsWindows() && !WindowsNames.IsLiteral(components[i]))
            {
                return false;
            }

            if (components[i].Length > 0)
            {
                waiting.Push(components[i]);
            }
        }

        return true;
    }
}
