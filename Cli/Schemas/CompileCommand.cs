using System.CommandLine;
using Wetware.Cli.ConsoleIO;
using Wetware.Compiler.Emit;
using Wetware.Compiler.Naming;
using Wetware.Compiler.Request;
using Wetware.Core;

namespace Wetware.Cli.Schemas;

/// <summary><c>ww capnp compile</c>: writes C#, or the request for the generator of another language.</summary>
internal static class CompileCommand
{
    public static Command Create()
    {
        var files = new Argument<string[]>("schemas") { Description = "The .capnp files.", Arity = ArgumentArity.OneOrMore };
        var output = new Option<string>("--output", "-o")
        {
            Description = "Where to write x.g.cs. With -, print the CodeGeneratorRequest, for a pipe to any plugin.",
            HelpName = "folder",
            DefaultValueFactory = _ => ".",
        };
        var name = new Option<string>("--namespace") { Description = "The namespace of files that set none. [default: the file's name]" };
        var hidden = new Option<bool>("--internal") { Description = "Make the types internal." };
        var netNames = new Option<bool>("--capnp-net-names")
        {
            Description = "Honour $Cxx.namespace and the csharp.capnp of Capnp.Net.Runtime.",
        };
        var check = new Option<bool>("--check") { Description = "Only report errors." };
        var prefixes = new Option<string[]>("--src-prefix") { Description = "Cut this off the names of the files.", HelpName = "folder" };
        var imports = CapnpCommand.ImportOption();
        var command = new Command("compile", "Generate C# from schemas.")
        {
            files,
            output,
            name,
            hidden,
            netNames,
            check,
            prefixes,
            imports,
        };
        var result = ResultLine.ByFlag(command);
        return CapnpCommand.With(command, parsed =>
        {
            var options = new Options
            {
                Output = parsed.GetValue(output)!,
                Namespace = parsed.GetValue(name),
                Access = parsed.GetValue(hidden) ? "internal" : "public",
                HasCapnpNetNames = parsed.GetValue(netNames),
            };
            if (options.Namespace is { } given && !Identifiers.IsNamespace(given))
            {
                throw new WetwareOptionsException($"'{given}' is not a C# namespace");
            }

            if (options.Output == "-" && result.IsJson(parsed))
            {
                throw new WetwareOptionsException("--json and --output - exclude each other");
            }

            var compiler = SchemaFiles.Compiler(parsed.GetValue(imports)!, parsed.GetValue(prefixes)!);
            var schema = compiler.Compile(parsed.GetValue(files)!);
            compiler.Warnings.ForEach(Console.Error.WriteLine);
            foreach (var file in parsed.GetValue(check) ? [] : Write(RequestWriter.Write(schema), options))
            {
                result.Print(parsed, new { file }, file);
            }

            return ExitCode.Success;
        });
    }

    /// <returns>The files that were written.</returns>
    private static string[] Write(byte[] request, Options options)
    {
        if (options.Output == "-")
        {
            using var output = new ProgramOutput();
            output.Write(request);
            return [];
        }

        return [.. CodeGenerator.Generate(request, options).Select(file => file.WriteTo(options.Output))];
    }
}
