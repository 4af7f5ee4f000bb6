using System.CommandLine;
using System.Text.Json;
using Wetware.Capnp;
using Wetware.Capnp.Dynamic;
using Wetware.Compiler;
using Wetware.Compiler.Request;
using Wetware.Core.Text;

namespace Wetware.Cli.Schemas;

/// <summary><c>ww capnp</c>: tools for Cap'n Proto schemas and messages. They need no cluster.</summary>
internal static class CapnpCommand
{
    public static Command Create() =>
        new("capnp", "Compile, format and compare Cap'n Proto schemas, and convert messages.")
        {
            CompileCommand.Create(),
            MessageCommands.Convert(),
            MessageCommands.Text("decode", "Print the binary messages of standard input as text.", (binary, text) => (binary, text)),
            MessageCommands.Text("encode", "Write the text messages of standard input in binary form.", (binary, text) => (text, binary)),
            MessageCommands.Eval(),
            SchemaCommands.Id(),
            SchemaCommands.Format(),
            SchemaCommands.Diff(),
        };

    public static Option<string[]> ImportOption() =>
        new("--import-path", "-I")
        {
            Description = "Where to look for imports that begin with /. The standard schemas are built in.",
            HelpName = "folder",
        };

    /// <summary>Sets the action of a subcommand, and reports the errors of schemas and messages.</summary>
    public static Command With(Command command, Func<ParseResult, int> action)
    {
        command.SetAction((parsed, cancellation) => Task.Run(() => Run(action, parsed), cancellation).WaitAsync(cancellation));
        return command;
    }

    private static int Run(Func<ParseResult, int> action, ParseResult parsed)
    {
        try
        {
            return action(parsed);
        }
        catch (CompileException fault)
        {
            Console.Error.WriteLine(fault.Message);
            return ExitCode.Failure;
        }
        catch (Exception fault) when (fault is SchemaException or DecodeException or RequestException)
        {
            throw new CommandException(fault.Message);
        }
        catch (JsonException fault)
        {
            throw new CommandException($"the input is not valid JSON: {JsonErrors.Explain(fault)}");
        }
    }
}
