using System.CommandLine;
using System.Text;
using Wetware.Cli.ConsoleIO;
using Wetware.Compiler;
using Wetware.Compiler.Semantics;
using Wetware.Compiler.Syntax;
using Wetware.Compiler.Tools;

namespace Wetware.Cli.Schemas;

/// <summary><c>ww capnp id</c>, <c>format</c> and <c>diff</c>.</summary>
internal static class SchemaCommands
{
    public static Command Id()
    {
        var command = new Command("id", "Print a new id, for the first line of a schema.");
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed =>
        {
            var id = $"0x{Ids.Random():x}";
            result.Print(parsed, new { id }, $"@{id};");
        });
        return command;
    }

    public static Command Format()
    {
        var files = new Argument<string[]>("schemas") { Description = "The .capnp files.", Arity = ArgumentArity.OneOrMore };
        var check = new Option<bool>("--check") { Description = "Change nothing. The exit code is 1 if a file would change." };
        var command = new Command("format", "Lay out schemas in place, and print the names of those that change.") { files, check };
        var result = ResultLine.ByFlag(command);
        return CapnpCommand.With(command, parsed =>
            parsed
                .GetValue(files)!
                .Max(file => FormatOrReport(file, parsed.GetValue(check), () => result.Print(parsed, new { file }, file)))
        );
    }

    public static Command Diff()
    {
        var older = new Argument<string>("old") { Description = "The schema that is in use." };
        var newer = new Argument<string>("new") { Description = "Its next version." };
        var imports = CapnpCommand.ImportOption();
        var command = new Command("diff", "List the changes that break old messages or peers. The exit code is 1 if there are any.")
        {
            older,
            newer,
            imports,
        };
        var result = ResultLine.ByFlag(command);
        return CapnpCommand.With(command, parsed =>
        {
            var compiler = SchemaFiles.Compiler(parsed.GetValue(imports)!);
            var changes = new SchemaDiff(
                compiler.Compile([parsed.GetValue(older)!]),
                compiler.Compile([parsed.GetValue(newer)!])
            ).Compare();
            result.Print(
                parsed,
                new { compatible = changes.Count == 0, changes },
                changes.Count == 0 ? "compatible" : string.Join('\n', changes)
            );
            return changes.Count == 0 ? ExitCode.Success : ExitCode.Failure;
        });
    }

    /// <summary>Formats one schema file. An error is printed instead of thrown, so that the remaining files are still formatted.</summary>
    private static int FormatOrReport(string path, bool check, Action differs)
    {
        try
        {
            return Format(path, check, differs);
        }
        catch (CompileException fault)
        {
            Console.Error.WriteLine(fault.Message);
            return ExitCode.Failure;
        }
        catch (Exception failure) when (Failures.Explain(failure) is { } line)
        {
            return Commands.Complain(line, failure is FileNotFoundException ? ExitCode.NotFound : ExitCode.Failure);
        }
    }

    private static int Format(string path, bool check, Action differs)
    {
        var source = SchemaFiles.Compiler([]).Open(path);
        var formatted = Formatter.Format(source);
        if (Encoding.Latin1.GetString(formatted) == source.Text)
        {
            return ExitCode.Success;
        }

        differs();
        if (!check)
        {
            File.WriteAllBytes(path, formatted);
        }

        return check ? ExitCode.Failure : ExitCode.Success;
    }
}
