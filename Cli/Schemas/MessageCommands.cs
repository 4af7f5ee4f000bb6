using System.CommandLine;
using Wetware.Capnp;
using Wetware.Compiler;
using Wetware.Compiler.Tools;
using Wetware.Core;
using Wetware.Host.Settings;

namespace Wetware.Cli.Schemas;

/// <summary><c>ww capnp convert</c>, <c>decode</c>, <c>encode</c> and <c>eval</c>.</summary>
internal static class MessageCommands
{
    private const string Formats = "binary, packed, flat, flat-packed, canonical, text, json";

    public static Command Convert()
    {
        var formats = new Argument<string>("from:to") { Description = $"Two of {Formats}. Text and json need a schema and a type." };
        var command = new Command("convert", "Convert the messages of standard input to another format.") { formats };
        return Converting(command, ArgumentArity.ZeroOrOne, parsed =>
            parsed.GetValue(formats)!.Split(':') is [var from, var to]
                ? (Format(from), Format(to))
                : throw new WetwareOptionsException("name two formats with a colon between them, such as binary:json")
        );
    }

    /// <summary>A short form of convert, between text and a binary format.</summary>
    public static Command Text(string name, string description, Func<string, (string From, string To)> direction)
    {
        var packed = new Option<bool>("--packed", "-p") { Description = "The binary form is packed." };
        var flat = new Option<bool>("--flat") { Description = "The binary form is one segment without a table." };
        return Converting(new Command(name, description) { packed, flat }, ArgumentArity.ExactlyOne, parsed => direction(
                (parsed.GetValue(flat), parsed.GetValue(packed)) switch
                {
                    (true, true) => "flat-packed",
                    (true, false) => "flat",
                    (false, true) => "packed",
                    _ => "binary",
                }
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
        var command = new Command("eval", "Print a constant of a schema.") { file, name, format, oneLine, limit, imports };
        return CapnpCommand.With(command, parsed =>
        {
            using var output = Console.OpenStandardOutput();
            var to = Format(parsed.GetValue(format)!);
            var converter = new MessageConverter(null, to, parsed.GetValue(oneLine), output, parsed.GetValue(limit));
            converter.Write(Load(parsed.GetValue(file)!, parsed.GetValue(imports)!).Value(parsed.GetValue(name)!));
            return ExitCode.Success;
        });
    }

    private static Command Converting(Command command, ArgumentArity arity, Func<ParseResult, (string From, string To)> formats)
    {
        var file = new Argument<string?>("schema") { Description = "The .capnp file.", Arity = arity };
        var name = new Argument<string?>("type") { Description = "The struct at the root of each message.", Arity = arity };
        var (oneLine, limit, imports) = (ShortOption(), LimitOption(), CapnpCommand.ImportOption());
        command.Add(file);
        command.Add(name);
        command.Add(oneLine);
        command.Add(limit);
        command.Add(imports);
        return CapnpCommand.With(command, parsed =>
        {
            var (from, to) = formats(parsed);
            var type = parsed.GetValue(name) is { } root ? Load(parsed.GetValue(file)!, parsed.GetValue(imports)!).Struct(root) : null;
            using var input = Console.OpenStandardInput();
            using var output = new BufferedStream(Console.OpenStandardOutput());
            new MessageConverter(type, to, parsed.GetValue(oneLine), output, parsed.GetValue(limit)).Convert(
                from,
                SchemaCompiler.ReadAll(input, "the input", CompilerLimits.InputBytesMax)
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
                if (SettingText.Parse(typeof(ulong), result.Tokens[0].Value) is ulong limit and > 0 and <= Limits.CodecBytesMax)
                {
                    return (long)limit;
                }

                result.AddError($"--bytes must be a size from 1 to {Limits.CodecBytesMax}, such as 200MiB.");
                return 0;
            },
        };

    private static LoadedSchema Load(string path, string[] imports)
    {
        var compiler = new SchemaCompiler(imports, []);
        var schema = compiler.Compile([path], requiresIds: false);
        compiler.Warnings.ForEach(Console.Error.WriteLine);
        return new(schema);
    }

    private static string Format(string name) =>
        Formats.Split(", ").Contains(name) ? name : throw new WetwareOptionsException($"'{name}' is not one of {Formats}");
}
