using Wetware.Wasm.Binary;

namespace Wetware.Wasm.Validation;

/// <summary>
/// Validates a whole module (WebAssembly 2.0, section 3.4). The sandbox depends on it: only validated modules are compiled.
/// </summary>
internal static class ModuleValidator
{
    public static void Validate(ModuleDefinition module, ModuleLimits limits, Deadline deadline)
    {
        Counts(module, limits);
        Functions(module);
        Sizes(module);
        Tags(module);
        Globals(module, limits);
        Exports(module);
        Segments(module, limits.Version3 ? module.Globals.Count : module.ImportedGlobals);
        Start(module);
        var functions = new FunctionValidator(module, limits, deadline);
        for (var i = 0; i < module.Bodies.Count; i++)
        {
            deadline.Check(module.Bodies[i].Offset);
            functions.Validate(i);
        }
    }

    private static ModuleException Invalid(int offset, string reason) => new(ModuleFault.Invalid, offset, reason);

    private static void Counts(ModuleDefinition module, ModuleLimits limits)
    {
        Within(module.Functions.Count, limits.FunctionsMax, nameof(ModuleLimits.FunctionsMax));
        Within(module.Globals.Count, limits.GlobalsMax, nameof(ModuleLimits.GlobalsMax));
        Within(module.Tables.Count, limits.TablesMax, nameof(ModuleLimits.TablesMax));
        Within(module.Memories.Count, ModuleLimits.MemoriesMax, nameof(ModuleLimits.MemoriesMax));
        if (module.Memories.Count > 1 && !limits.Version3)
        {
            throw Invalid(0, "multiple memories");
        }
    }

    private static void Within(int count, int limit, string name)
    {
        if (count > limit)
        {
            throw ModuleException.Exceeds(0, name, limit);
        }
    }

    private static void Functions(ModuleDefinition module)
    {
        foreach (var type in module.Functions.Concat(module.Tags))
        {
            if (type >= (uint)module.Types.Count)
            {
                throw Invalid(0, $"unknown type {type}");
            }
        }
    }

    private static void Sizes(ModuleDefinition module)
    {
        foreach (var memory in module.Memories)
        {
            if (memory.Minimum > ModuleLimits.MemoryPagesCeiling || memory.Maximum > ModuleLimits.MemoryPagesCeiling)
            {
                throw Invalid(0, "memory size must be at most 65536 pages (4GiB)");
            }

            Ordered(memory);
        }

        foreach (var table in module.Tables)
        {
            Ordered(table.Size);
        }
    }

    private static void Ordered(SizeRange size)
    {
        if (size.Maximum < size.Minimum)
        {
            throw Invalid(0, "size minimum must not be greater than maximum");
        }
    }

    private static void Tags(ModuleDefinition module)
    {
        var types = module.Tags.ConvertAll(type => module.Types[(int)type]);
        if (types.Exists(static type => type.Results.Length > 0))
        {
            throw Invalid(0, "non-empty tag result type");
        }

        // Guest exceptions live on the .NET heap, so limit their size and where they can be stored. A guest could fill that heap by storing
        // them in tables, or by nesting them in each other.
        types.ForEach(static type => Within(type.Parameters.Length, ModuleLimits.TagParametersMax, nameof(ModuleLimits.TagParametersMax)));
        if (
            types.Exists(static type => type.Parameters.Contains(ValType.ExnRef))
            || module.Tables.Exists(static table => table.Element == ValType.ExnRef)
        )
        {
            throw new ModuleException(ModuleFault.LimitExceeded, 0, "the managed engine keeps no exceptions in tables or in exceptions");
        }
    }

    private static void Globals(ModuleDefinition module, ModuleLimits limits)
    {
        foreach (var (before, global) in module.OwnGlobals.Index())
        {
            Constant(module, global.Initial, global.Type.Type, module.ImportedGlobals + (limits.Version3 ? before : 0));
        }
    }

    private static void Exports(ModuleDefinition module)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var export in module.Exports)
        {
            var (count, kind) = export.Kind switch
            {
                ExternKind.Function => (module.Functions.Count, "function"),
                ExternKind.Table => (module.Tables.Count, "table"),
                ExternKind.Memory => (module.Memories.Count, "memory"),
                ExternKind.Tag => (module.Tags.Count, "tag"),
                _ => (module.Globals.Count, "global"),
            };
            if (export.Index >= (uint)count)
            {
                throw Invalid(export.Offset, $"unknown {kind} {export.Index}");
            }

            if (!names.Add(export.Name))
            {
                throw Invalid(export.Offset, "duplicate export name");
            }

            if (export.Kind == ExternKind.Function)
            {
                module.DeclaredReferences.Add(export.Index);
            }
            else if (export is { Kind: ExternKind.Memory, Name: "memory" })
            {
                module.HostMemory = (int)export.Index;
            }
        }
    }

    private static void Segments(ModuleDefinition module, int globals)
    {
        foreach (var element in module.Elements)
        {
            foreach (var item in element.Items)
            {
                Constant(module, item, element.Type, globals);
            }

            if (element.Mode == SegmentMode.Active)
            {
                if (element.Table >= (uint)module.Tables.Count)
                {
                    throw Invalid(element.Offset, $"unknown table {element.Table}");
                }

                if (module.Tables[(int)element.Table].Element != element.Type)
                {
                    throw Invalid(element.Offset, "type mismatch: table and segment have different reference types");
                }

                Constant(module, element.Start, ValType.I32, globals);
            }
        }

        foreach (var data in module.Data)
        {
            if (data.Mode == SegmentMode.Active)
            {
                if (data.Memory >= (uint)module.Memories.Count)
                {
                    throw Invalid(data.Offset, $"unknown memory {data.Memory}");
                }

                Constant(module, data.Start, ValType.I32, globals);
            }
        }
    }

    private static void Start(ModuleDefinition module)
    {
        if (module.Start is not { } start)
        {
            return;
        }

        if (start >= (uint)module.Functions.Count)
        {
            throw Invalid(0, "unknown function: start");
        }

        var type = module.TypeOf(start);
        if (type.Parameters.Length + type.Results.Length != 0)
        {
            throw Invalid(0, "start function must have no parameters and no results");
        }
    }

    private static void Constant(ModuleDefinition module, in ConstantExpression expression, ValType wanted, int globals)
    {
        if (TypeOf(module, expression, globals) != wanted)
        {
            throw Invalid(expression.Offset, $"type mismatch: a constant of type {wanted} is required");
        }
    }

    /// <summary>
    /// The type of a constant expression with several instructions; <c>Unknown</c> if it is invalid. All instructions must have the same
    /// type, because constant arithmetic never converts.
    /// </summary>
    private static ValType TypeOf(ModuleDefinition module, List<ConstantExpression> steps, int globals)
    {
        var (types, depth) = (steps.Select(step => TypeOf(module, step, globals)).Distinct().ToArray(), 0);
        return steps.TrueForAll(step => (depth += step.IsArithmetic ? -1 : 1) > 0) && depth == 1 && types is [var type]
            ? type
            : TypeStack.Unknown;
    }

    private static ValType TypeOf(ModuleDefinition module, in ConstantExpression expression, int globals)
    {
        switch (expression.Opcode)
        {
            case -1:
                return TypeOf(module, expression.Steps!, globals);
            case >= Op.I32Add and <= Op.I64Mul:
                return expression.Opcode < Op.I64Add ? ValType.I32 : ValType.I64;
            case Op.V128Const:
                return ValType.V128;
            case Op.RefNull:
                return expression.Type;
            case Op.RefFunc:
                if (expression.Index >= (uint)module.Functions.Count)
                {
                    throw Invalid(expression.Offset, $"unknown function {expression.Index}");
                }

                module.DeclaredReferences.Add(expression.Index);
                return ValType.FuncRef;
            case Op.GlobalGet:
                // A constant expression can only read globals with an index below the given count, and only immutable ones.
                if (expression.Index >= (uint)globals)
                {
                    throw Invalid(expression.Offset, $"unknown global {expression.Index}");
                }

                var global = module.Globals[(int)expression.Index];
                return global.Mutable
                    ? throw Invalid(expression.Offset, "constant expression required: the global is mutable")
                    : global.Type;
            default:
                return InstructionValidator.ConstantType(expression.Opcode);
        }
    }
}
