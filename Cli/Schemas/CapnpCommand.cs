using System.CommandLine;
using System.Text.Json;
using Wetware.Capnp;
using Wetware.Capnp.Dynamic;
using Wetware.Compiler;
using Wetware.Compiler.Request;

namespace Wetware.Cli.Schemas;

/// <summary><c>ww capnp</c>: tools for Cap'n Proto schemas and messages. They need no cluster.</summary>
internal static class CapnpCommand
{
    private const string Name = "capnp";

    /// <summary>The subcommands exist only if the arguments can mean them, so that other commands do not load the compiler.</summary>
    public static Command Create(string[] arguments)
    {
        var command = new Command(Name, "Compile, format and compare Cap'n Proto schemas, and convert messages.");
        if (Array.Exists(arguments, argument => argument == "help" || argument.Contains(Name, StringComparison.Ordinal)))
        {
            AddSubcommands(command);
        }

        return command;
    }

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
        catch (Exception fault) when (fault is SchemaException or DecodeException or RequestException or JsonException)
        {
            throw new CommandException(fault.Message);
        }
    }

    private static void AddSubcommands(Command command)
    {
        command.Add(CompileCommand.Create());
        command.Add(MessageCommands.Convert());
        command.Add(MessageCommands.Text("decode", "Print the binary messages of standard input as text.", binary => (binary, "text")));
        command.Add(
            MessageCommands.Text("encode", "Write the text messages of standard input in binary form.", binary => ("text", binary))
        );
        command.Add(MessageCommands.Eval());
        command.Add(SchemaCommands.Id());
        command.Add(SchemaCommands.Format());
        command.Add(SchemaCommands.Diff());
    }
}
