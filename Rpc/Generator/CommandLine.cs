using Wetware.Compiler.Emit;
using Wetware.Compiler.Naming;

namespace Wetware.Generator;

/// <summary>Parses the command line. <c>capnp</c> starts its plugins without arguments, so every option has a default.</summary>
internal static class CommandLine
{
    public const string Usage = """
        capnpc-csharp: writes C# for Cap'n Proto schemas.

          capnp compile -o./capnpc-csharp x.capnp             as a plugin; put the tool on the PATH for -ocsharp
          capnp compile -o- x.capnp | capnpc-csharp [option]  as a filter, with options
          capnpc-csharp compile [option] x.capnp ...          compiles the schemas itself; needs no capnp
          capnpc-csharp manifest FILE [--root FOLDER] [--check] [x.capnp ...]
                                                              rewrites, or compares, all code that a manifest lists
          capnpc-csharp project FILE                          compiles the CapnpSchema items that MSBuild has listed

          --output FOLDER             where to write x.g.cs                                  (default: the current folder)
          --namespace NAME            of files that set none by $CSharp.namespace            (default: the file's name)
          --namespace-of FILE=NAME    the same for one file, also an imported one, by the end of its path
          --access public|internal    of the types                                           (default: public)
          --capnp-net-names           honours $Cxx.namespace and the csharp.capnp of Capnp.Net.Runtime
          -I FOLDER                   for compile: where imports that begin with / are looked for
          --src-prefix FOLDER         for compile: cut off the names of the files that are written

        The environment variable CAPNPC_CSHARP_NAMESPACE is the same as --namespace, for use as a plugin.
        """;

    /// <summary>Reads the arguments.</summary>
    /// <exception cref="UsageException">The arguments are invalid. The message names the error.</exception>
    public static Options Parse(ReadOnlySpan<string> arguments)
    {
        var byFile = new Dictionary<string, string>(StringComparer.Ordinal);
        var compiles = arguments is ["compile", ..];
        var files = new List<string>();
        var options = Options.Default with
        {
            Namespace = Environment.GetEnvironmentVariable("CAPNPC_CSHARP_NAMESPACE") is { Length: > 0 } name ? Namespace(name) : null,
            NamespacesByFile = byFile,

            Schemas = files,
        };
        for (var at = compiles ? 1 : 0; at < arguments.Length; at++)
        {
            switch (arguments[at])
            {
                case "--output":
                    options = options with { Output = ValueOf(arguments, ref at) };
                    break;
                case "--namespace":
                    options = options with { Namespace = Namespace(ValueOf(arguments, ref at)) };
                    break;
                case "--namespace-of":
                    AddNamespace(byFile, ValueOf(arguments, ref at));
                    break;
                case "--access":
                    options = options with { Access = Access(ValueOf(arguments, ref at)) };
                    break;
                case "--capnp-net-names":
                    options = options with { HasCapnpNetNames = true };
                    break;
                case "-I" when compiles:
                    options = options with { ImportFolders = [.. options.ImportFolders, ValueOf(arguments, ref at)] };
                    break;
                case "--src-prefix" when compiles:
                    options = options with { SourcePrefixes = [.. options.SourcePrefixes, ValueOf(arguments, ref at)] };
                    break;
                case var file when compiles && !file.StartsWith('-'):
                    files.Add(file);
                    break;
                default:
                    throw new UsageException($"'{arguments[at]}' is not an option");
            }
        }

        return compiles && files.Count == 0 ? throw new UsageException("compile needs a schema") : options;
    }

    private static string ValueOf(ReadOnlySpan<string> arguments, ref int at) =>
        ++at < arguments.Length ? arguments[at] : throw new UsageException($"{arguments[at - 1]} needs a value");

    private static void AddNamespace(Dictionary<string, string> byFile, string pair)
    {
        var split = pair.LastIndexOf('=');
        if (split <= 0)
        {
            throw new UsageException($"--namespace-of requires FILE=NAME, not '{pair}'");
        }

        byFile[pair[..split]] = Namespace(pair[(split + 1)..]);
    }

    private static string Namespace(string name) =>
        Identifiers.IsNamespace(name) ? name : throw new UsageException($"'{name}' is not a C# namespace");

    private static string Access(string name) =>
        name is "public" or "internal" ? name : throw new UsageException($"--access must be public or internal, not '{name}'");
}
