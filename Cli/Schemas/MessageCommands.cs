using System.CommandLine;
using Wetware.Capnp;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Compiler;
using Wetware.Compiler.Tools;
using Wetware.Core;
using Wetware.Core.Text;

namespace Wetware.Cli.Schemas;

/// <summary><c>ww capnp convert</c>, <c>decode</c>, <c>encode</c> and <c>eval</c>.</summary>
internal static class MessageCommands
{
    private const string Formats = "binary, packed, flat, flat-packed, canonical, text, json";

    public static Command Convert()
    {
        var formats = new Argument<string>("from:to") { Description = $"Two of {Formats}. Text and json need a schema and a type." };
        var command = new Command("convert", "Convert the messages of standard input to another format.") { formats };
        var json = new JsonFlag { Description = "With the format json, print one object per line, as --short does." };
        return Converting(command, ArgumentArity.ZeroOrOne, json, parsed =>
            parsed.GetValue(formats)!.Split(':') is [var from, var to]
                ? (
                    Format(from),
                    !parsed.GetValue(json) || Format(to) == "json"
                        ? Format(to)
                        : throw new WetwareOptionsException($"--json and the format {to} exclude each other")
                )
                : throw new WetwareOptionsException("name two formats with a colon between them, such as binary:json")
        );
    }

    /// <summary>A short form of convert, between text and a binary format.</summary>
    public static Command Text(string name, string description, Func<string, string, (string From, string To)> direction)
    {
        var packed = new Option<bool>("--packed", "-p") { Description = "The binary form is packed." };
        var flat = new Option<bool>("--flat") { Description = "The binary form is one segment without a table." };
        var json = new JsonFlag { Description = "The messages are JSON instead of text, one object per line." };
        return Converting(new Command(name, description) { packed, flat }, ArgumentArity.ExactlyOne, json, parsed => direction(
                (parsed.GetValue(flat), parsed.GetValue(packed)) switch
                {
                    (true, true) => "flat-packed",
                    (true, false) => "flat",
                    (false, true) => "packed",
                    _ => "binary",
                },
                parsed.GetValue(json) ? "json" : "text"
            ));
    }

    public static Command Eval()
    {
        var file = new Argument<string>("schema") { Description = "The .capnp file. It needs no id." };
        var name = new Argument<string>("name") { Description = "A constant or a part of it, such as config.servers[0].port." };
        var format = new Option<string>("--output", "-o")
        {
            Description = $"One of {Formats}.",
            HelpName = "format",
            DefaultValueFactory = _ => "text",
        };
        var (oneLine, limit, imports) = (ShortOption(), LimitOption(), CapnpCommand.ImportOption());
        var json = new JsonFlag { Description = "Print a struct as JSON in one line." };
        var command = new Command("eval", "Print a constant of a schema.") { file, name, format, oneLine, limit, imports, json };
        Conflicts.Refuse(command, format, json);
        return CapnpCommand.With(command, parsed =>
        {
            using var output = new ProgramOutput();
            var to = parsed.GetValue(json) ? "json" : Format(parsed.GetValue(format)!);
            var converter = new MessageConverter(
                null,
                to,
                parsed.GetValue(oneLine) || parsed.GetValue(json),
                output,
                parsed.GetValue(limit)
            );
            converter.Write(Load(parsed.GetValue(file)!, parsed.GetValue(imports)!).Value(parsed.GetValue(name)!));
            return ExitCode.Success;
        });
    }

    private static Command Converting(
        Command command,
        ArgumentArity arity,
        JsonFlag json,
        Func<ParseResult, (string From, string To)> formats
    )
    {
        var file = new Argument<string?>("schema") { Description = "The .capnp file.", Arity = arity };
        var name = new Argument<string?>("type") { Description = "The struct at the root of each message.", Arity = arity };
        var (oneLine, limit, imports) = (ShortOption(), LimitOption(), CapnpCommand.ImportOption());
        command.Add(file);
        command.Add(name);
        command.Add(oneLine);
        command.Add(limit);
        command.Add(imports);
        command.Add(json);
        return CapnpCommand.With(command, parsed =>
        {
            var (from, to) = formats(parsed);
            var type = parsed.GetValue(name) is { } root ? Load(parsed.GetValue(file)!, parsed.GetValue(imports)!).Struct(root) : null;
            using var input = Console.OpenStandardInput();
            using var output = new BufferedStream(new ProgramOutput());
            var bytes = SchemaCompiler.ReadAll(input, "the input", CompilerLimits.InputBytesMax);
            new MessageConverter(type, to, parsed.GetValue(oneLine) || parsed.GetValue(json), output, parsed.GetValue(limit)).Convert(
                from,
                from is "text" or "json" ? SchemaFiles.Messages(bytes) : bytes
            );
            return ExitCode.Success;
        });
    }

    private static Option<bool> ShortOption() => new("--short") { Description = "Print each message of text or json on one line." };

    private static Option<long> LimitOption() =>
        new("--bytes")
        {
            Description = "Refuse a message that needs more bytes than this, such as 200MiB.",
            HelpName = "size",
            DefaultValueFactory = _ => Limits.TextBytesMax,
            CustomParser = result =>
            {
                var limit = SharedOptions.Read("--bytes", result, SizeText.Parse<long>);
                if (limit is <= 0 or > Limits.CodecBytesMax)
                {
                    result.AddError($"--bytes must be a size from 1 to {Limits.CodecBytesMax}, such as 200MiB.");
                }

                return limit ?? 0;
            },
        };

    private static LoadedSchema Load(string path, string[] imports)
    {
        var compiler = SchemaFiles.Compiler(imports);
        var schema = compiler.Compile([path], requiresIds: false);
        compiler.Warnings.ForEach(Console.Error.WriteLine);
        return new(schema);
    }

    private static string Format(string name) =>
        Formats.Split(", ").Contains(name.ToLowerInvariant())
            ? name.ToLowerInvariant()
            : throw new WetwareOptionsException($"'{name}' is not one of {Formats}");
}
