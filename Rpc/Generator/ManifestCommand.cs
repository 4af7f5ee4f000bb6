using Wetware.Compiler;
using Wetware.Compiler.Request;

namespace Wetware.Generator;

/// <summary>The command <c>manifest</c>. It updates the checked-in generated code, or lists the files that are out of date.</summary>
internal static class ManifestCommand
{
    /// <summary>Runs the command.</summary>
    /// <returns>The exit code: 1 if --check found a difference, or if a schema has an error.</returns>
    /// <exception cref="UsageException">The arguments or the manifest are invalid.</exception>
    public static int Run(ReadOnlySpan<string> arguments)
    {
        string? path = null,
            root = null;
        var check = false;
        var wanted = new List<string>();
        for (var i = 0; i < arguments.Length; i++)
        {
            if (arguments[i] == "--check")
            {
                check = true;
            }
            else if (arguments[i] == "--root" && i + 1 < arguments.Length)
            {
                root = arguments[++i];
            }
            else if (path is null)
            {
                path = arguments[i];
            }
            else
            {
                wanted.Add(arguments[i]);
            }
        }

        var manifest = Manifest.Load(path ?? throw new UsageException("manifest requires the path of the manifest"), root ?? ".");
        foreach (var name in wanted)
        {
            if (!manifest.Entries.Any(e => IsNamed(e, name)))
            {
                throw new UsageException($"{name} has no line with an output folder in {path}; add one: schema, output folder, namespace");
            }
        }

        var failed = 0;
        foreach (var entry in manifest.Entries)
        {
            if (wanted.Count == 0 || wanted.Exists(name => IsNamed(entry, name)))
            {
                failed |= Update(manifest, entry, root ?? ".", check);
            }
        }

        return failed;
    }

    // Compares only the file names, so that a schema's path on the command line may be relative to any folder.
    private static bool IsNamed(Manifest.Entry entry, string name) => Path.GetFileName(entry.Schema) == Path.GetFileName(name);

    // An error in one schema does not prevent the generation of the others.
    private static int Update(Manifest manifest, Manifest.Entry entry, string root, bool check)
    {
        try
        {
            var file = manifest.Generate(entry);
            var path = Path.Combine(root, file.Path);
            if (File.Exists(path) && File.ReadAllText(path) == file.Text)
            {
                return 0;
            }

            Console.WriteLine($"{(check ? "differs" : "written")}: {file.Path}");
            if (check)
            {
                return 1;
            }

            file.WriteTo(root);
            return 0;
        }
        catch (CompileException fault)
        {
            Console.Error.WriteLine(fault.Message);
            return 1;
        }
        catch (RequestException fault)
        {
            Console.Error.WriteLine($"capnpc-csharp : error CAPNP0001: {entry.Schema}: {fault.Message}");
            return 1;
        }
    }
}
