using System.Globalization;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// What runs in a new instance of a WebAssembly module: the module's export <c>_start</c> or <c>_initialize</c>, and then an exported
/// function with numeric arguments, if the caller has named one.
/// </summary>
internal sealed class EntryPoint(string? start, string? function, Value[] arguments)
{
    private const string Command = "_start";
    private const string Reactor = "_initialize";

    /// <summary>The entry point of an ordinary program, which only runs <c>_start</c>.</summary>
    public static EntryPoint Main { get; } = new(Command, null, []);

    /// <exception cref="WetwareException">The module does not export the function, or the function takes other arguments.</exception>
    public static EntryPoint Of(IModule module, string function, string[] texts)
    {
        if (function.Length == 0)
        {
            return Starts(Command) ? Main : throw Invalid($"the module is not a program: it does not export a function {Command}");
        }

        var type = module.TypeOf(function) ?? throw Invalid($"the module does not export a function '{function}' over numbers");
        if (type.Parameters.Length != texts.Length)
        {
            throw Invalid($"'{function}' is {type}, but {texts.Length} arguments are given");
        }

        var start = function is Command or Reactor ? null : Array.Find([Reactor, Command], Starts);
        return new EntryPoint(start, function, [.. texts.Select((text, i) => Parse(type.Parameters[i], text))]);

        bool Starts(string name) => module.TypeOf(name) is { Parameters.Length: 0 };
    }

    public ProcessEnd Run(IInstance instance)
    {
        Invariant.Check(start is not null || function is not null);
        if (start == Reactor)
        {
            instance.Call(Reactor);
        }

        var end = ProcessEnd.Exited(start == Command ? WasiProcess.Run(instance) : 0);
        return function is null || end.ExitCode != 0
            ? end
            : end with
            {
                Results = string.Join(' ', instance.Call(function, arguments).Select(Text)),
            };
    }

    private static Value Parse(ValType type, string text)
    {
        try
        {
            // "Infinity" and "NaN" are the only floating-point texts without digits, and are parsed separately.
            var isNamed =
                double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var named) && !text.Any(char.IsAsciiDigit);
            return type switch
            {
                ValType.I32 when NumberText.Whole(text) is >= int.MinValue and <= uint.MaxValue and var whole => Value.From(
                    (int)(Int128)whole
                ),
                ValType.I64 when NumberText.Whole(text) is >= long.MinValue and <= ulong.MaxValue and var whole => Value.From(
                    (long)(Int128)whole
                ),
                ValType.F32 => Value.From(isNamed ? (float)named : NumberText.Real<float>(text)),
                ValType.F64 => Value.From(isNamed ? named : NumberText.Real<double>(text)),
                _ => throw Invalid($"the argument '{text}' is not a number of type {type}"),
            };
        }
        catch (ValueException failure)
        {
            throw Invalid($"the argument '{text}' is not a number of type {type}{failure.Advice}");
        }
    }

    private static string Text(Value value) =>
        value.Type switch
        {
            ValType.I32 => value.AsI32().ToString(CultureInfo.InvariantCulture),
            ValType.I64 => value.AsI64().ToString(CultureInfo.InvariantCulture),
            ValType.F32 => value.AsF32().ToString(CultureInfo.InvariantCulture),
            ValType.F64 => value.AsF64().ToString(CultureInfo.InvariantCulture),
            _ => value.ToString(),
        };

    private static WetwareException Invalid(string message) => new(FailureReason.Invalid, message);
}
