using Wetware.Compiler;
using Wetware.Compiler.Emit;
using Wetware.Compiler.Request;
using Wetware.Generator;

if (args is ["--help"] or ["-h"])
{
    Console.WriteLine(CommandLine.Usage);
    return 0;
}

if (args is ["--version"])
{
    Console.WriteLine("capnpc-csharp " + typeof(Options).Assembly.GetName().Version!.ToString(3));
    return 0;
}

try
{
    if (args is ["manifest", ..])
    {
        return ManifestCommand.Run(args.AsSpan(1));
    }

    if (args is ["project", var list])
    {
        ProjectCommand.Run(list);
        return 0;
    }

    var options = CommandLine.Parse(args);
    var compiler = new SchemaCompiler(options.ImportFolders, options.SourcePrefixes);
    var request =
        options.Schemas.Count > 0
            ? RequestWriter.Write(compiler.Compile(options.Schemas))
            : SchemaCompiler.ReadAll(Console.OpenStandardInput(), "the request", CompilerLimits.InputBytesMax);
    compiler.Warnings.ForEach(Console.Error.WriteLine);
    foreach (var file in CodeGenerator.Generate(request, options with { NamespacesByFile = compiler.ByName(options.NamespacesByFile) }))
    {
        file.WriteTo(options.Output);
    }

    return 0;
}
catch (CompileException fault)
{
    Console.Error.WriteLine(fault.Message);
    return 1;
}
catch (UsageException fault)
{
    await Console.Error.WriteLineAsync($"capnpc-csharp : error CAPNP0002: {fault.Message}; see capnpc-csharp --help").ConfigureAwait(false);
    return 2;
}
catch (Exception fault) when (fault is RequestException or IOException or UnauthorizedAccessException)
{
    await Console.Error.WriteLineAsync($"capnpc-csharp : error CAPNP0001: {fault.Message}").ConfigureAwait(false);
    return 1;
}
