using System.Reflection.Emit;
using Wetware.Wasm.Binary;
using Wetware.Wasm.Validation;

namespace Wetware.Wasm.Compile;

/// <summary>
/// Compiles functions one after another. It reads their instructions and passes each to the emitter for its kind. Unreachable code is
/// skipped.
/// </summary>
internal sealed class FunctionCompiler(
    ModuleDefinition module,
    CompileOptions options,
    MethodBuilder[] methods,
    CatchStubs stubs,
    JitBudget budget,
    Deadline deadline
)
{
    // RyuJIT compiles larger methods without optimisation (its DEFAULT_MIN_OPTS limits for code size and block count).
    private const int OptimisedIlBytesMax = 60_000;

    // The maximum number of locals that emitted code zeroes one by one. A function with more uses InitLocals, because the zeroing code
    // would be a large part of it.
    private const int ZeroedLocalsMax = 100;

    // A function with more bytes of code than this checks at its entry whether the guest was stopped, even if it has no calls or loops.
    private const int UncheckedCodeBytesMax = 256;

    private readonly ModuleFacts _facts = new(module);

    /// <summary>Emits the body. Returns false if it is too large for the JIT to optimise.</summary>
    public bool Compile(int body, MethodBuilder method, bool isLarge)
    {
        var il = method.GetILGenerator();
        var definition = module.Bodies[body];
        var index = module.ImportedFunctions + body;
        var type = module.TypeOf((uint)index);
        var frame = new FunctionFrame(il, type, definition.Locals) { CheckSize = () => budget.Check(il.ILOffset, definition.Offset) };
        var facts = FunctionFacts.Of(definition, options);
        var emitter = new FunctionEmitter(module, _facts, facts, methods, stubs, frame, index, type);
        method.InitLocals = definition.Locals.Length > ZeroedLocalsMax;
        if (!method.InitLocals)
        {
            frame.ZeroLocals();
        }

        emitter.Begin(definition.Offset, isLarge || definition.Code.Length > UncheckedCodeBytesMax);
        var reader = new InstructionReader(new ByteReader(definition.Code.Span, definition.Offset), options.Limits);
        while (!reader.AtEnd)
        {
            var next = reader.Next();
            deadline.Advance(next.Offset);
            var isFused = next.Opcode is >= Op.I32LtS and <= Op.I32GeU && reader.Rest.Peek() == Op.Select;
            emitter.Step(isFused ? reader.Next() with { Second = (uint)next.Opcode } : next);
            frame.CheckSize();
        }

        emitter.Finish(definition.Offset);
        return il.ILOffset <= OptimisedIlBytesMax;
    }
}
