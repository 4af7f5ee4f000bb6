using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;
using static Mono.Cecil.Cil.Instruction;

namespace Wetware.Linearizability.Weaving;

/// <summary>
/// Rewrites one method. It inserts probes, which are calls that let the scheduler switch threads or that inform the race detector. It also
/// redirects calls of the base library to their replacements, the hooks.
/// </summary>
internal sealed class MethodWeaver(MethodDefinition method, HookTable hooks, Func<Site, SiteTraits, SiteId> register)
{
    /// <summary>
    /// The options of tasks and continuations that would bypass <see cref="PoolCapture"/>, and so run the task outside the scheduler. They
    /// are masked out.
    /// </summary>
    private const int Escaping = (int)(TaskCreationOptions.LongRunning | TaskCreationOptions.PreferFairness);

    private readonly List<Instruction> _code = [];

    /// <summary>Null outside the user's code.</summary>
    private LocationProbes? _locations;
    private SequencePoint? _line;

    /// <summary>In a method with runtime async, the variable that is true during an await; null in any other method.</summary>
    private VariableDefinition? _isAwaiting;
    private bool _isAsserted;
    private bool _isPause;

    private string Name => field ??= Site.MethodName(method.DeclaringType.FullName, method.Name);

    private string Function => field ??= Site.FunctionName(method.DeclaringType.FullName, method.Name);

    private bool IsInLibrary => hooks.IsBaseLibrary(method.Module.Assembly.Name);

    /// <param name="tracksStatics">Whether a static constructor tells the <see cref="Sandbox"/> of its start and its end.</param>
    /// <param name="marksStatements">Whether each statement and branch reports that it is reached, and each access its target.</param>
    public void Weave(bool tracksStatics, bool marksStatements)
    {
        var body = method.Body;
        var lines = method.DebugInformation.SequencePoints.Where(static point => !point.IsHidden).ToLookup(static point => point.Offset);
        var locks = marksStatements ? LockLines.Of(method, lines) : [];
        method.DebugInformation.Scope = null;
        method.CustomDebugInformations.Clear();
        method.DebugInformation.CustomDebugInformations.Clear();

        // Unoptimized code compiles fastest, and keeps every frame and line in stack traces.
        method.NoInlining = method.NoOptimization = true;
        method.AggressiveInlining = method.AggressiveOptimization = false;
        _locations = marksStatements ? new(method, hooks) : null;
        body.SimplifyMacros();
        if (method.IsSynchronized)
        {
            Synchronize();
        }

        var isInitializer = method is { IsConstructor: true, IsStatic: true };
        if (isInitializer)
        {
            _code.Add(hooks.Call(Probes.BeginAtomic));
            _code.AddRange(tracksStatics ? [Create(OpCodes.Ldtoken, OwnType()), hooks.Call(Sandbox.BeginStaticConstructor)] : []);
        }
        else if (method is { Name: "Finalize", IsVirtual: true, HasParameters: false })
        {
            // Make the finalizer return at once: the seed does not control when it runs.
            _code.Add(Create(OpCodes.Ret));
        }

        if (((int)method.ImplAttributes & (int)System.Reflection.MethodImplAttributes.Async) != 0)
        {
            _isAwaiting = Local(method.Module.TypeSystem.Boolean);
            _code.AddRange(SetAwaiting(false));
        }

        var (originals, passed) = (body.Instructions.ToArray(), new HashSet<Instruction>());
        var branches = marksStatements ? originals.SelectMany(BranchesOf).ToHashSet() : [];
        var copies = Array.ConvertAll(originals, static original => Assign(Create(OpCodes.Nop), original));
        for (int first = 0, last; first < copies.Length; first = last + 1)
        {
            last = Array.FindIndex(copies, first, static one => one.OpCode.OpCodeType != OpCodeType.Prefix);
            _line = locks.GetValueOrDefault(originals[first]) ?? lines[originals[first].Offset].FirstOrDefault() ?? _line;
            passed.Add(originals[first]);
            var start = _code.Count;
            EmitAsyncEdge(originals[first], copies[last]);
            var isStatement = marksStatements && lines[originals[first].Offset].Any(IsStatement);
            if ((isStatement || branches.Contains(originals[first])) && (first < 2 || copies[first - 2].OpCode != OpCodes.Tail))
            {
                Probe(Probes.Statement, new(isStatement ? Site.Statement : Site.Branch, false, MetadataType.Void));
            }

            if (
                copies[last].Operand is Instruction target
                    ? passed.Contains(target)
                    : (copies[last].Operand as Instruction[])?.Any(passed.Contains) == true
            )
            {
                _code.Add(hooks.Call(Probes.Loop));
            }
            else if (isInitializer && copies[last].OpCode == OpCodes.Ret)
            {
                _code.AddRange(tracksStatics ? [Create(OpCodes.Ldtoken, OwnType()), hooks.Call(Sandbox.EndStaticConstructor)] : []);
                _code.Add(hooks.Call(Probes.EndAtomic));
            }

            _isAsserted = copies[last].Operand is MethodReference && CallResults.IsAsserted(copies.AsSpan(last + 1));
            _isPause = copies[last].Operand is MethodReference callee && CallResults.IsPause(callee, copies.AsSpan(last + 1));
            Emit(copies[first..(last + 1)], first > 0 ? copies[first - 1] : null);

            // Branches, exception handlers and line numbers refer to the original instruction object, so reuse it as the first new one.
            _code[start] = Assign(originals[first], _code[start]);
        }

        body.Instructions.Clear();
        _code.ForEach(body.Instructions.Add);
    }

    private static Instruction Assign(Instruction target, Instruction source)
    {
        target.OpCode = source.OpCode;
        target.Operand = source.Operand;
        return target;
    }

    /// <summary>The instructions that can follow a conditional jump; none for any other instruction.</summary>
    private static Instruction[] BranchesOf(Instruction jump) =>
        jump.OpCode.FlowControl == FlowControl.Cond_Branch
            ? [jump.Next, .. jump.Operand as Instruction[] ?? [(Instruction)jump.Operand]]
            : [];

    /// <summary>Whether a sequence point is more than a brace, or an accessor of an automatic property.</summary>
    private bool IsStatement(SequencePoint point) =>
        (point.EndLine > point.StartLine || point.EndColumn > point.StartColumn + 1)
        && !(method.IsSpecialName && method.CustomAttributes.Any(static one => one.AttributeType.Name == "CompilerGeneratedAttribute"));

    private TypeReference OwnType() =>
        method.DeclaringType is { HasGenericParameters: true } type
            ? type.MakeGenericInstanceType([.. type.GenericParameters])
            : method.DeclaringType;

    /// <summary>
    /// Emits explicit monitor calls in place of the lock that the runtime takes for <c>MethodImplOptions.Synchronized</c>.
    /// </summary>
    private void Synchronize()
    {
        var (code, exit) = (method.Body.Instructions, Locking(Monitor.Exit));
        var result = method.ReturnType.MetadataType == MetadataType.Void ? null : Local(method.ReturnType);
        var (store, end) = result is null
            ? (Create(OpCodes.Nop), Create(OpCodes.Nop))
            : (Create(OpCodes.Stloc, result), Create(OpCodes.Ldloc, result));
        foreach (var handler in method.Body.ExceptionHandlers)
        {
            handler.HandlerEnd ??= store;
        }

        foreach (var leaving in code.Where(static one => one.OpCode == OpCodes.Ret))
        {
            Assign(leaving, Create(OpCodes.Br, store));
        }

        method.IsSynchronized = false;
        method.Body.ExceptionHandlers.Add(
            new(ExceptionHandlerType.Finally)
            {
                TryStart = code[0],
                TryEnd = exit[0],
                HandlerStart = exit[0],
                HandlerEnd = end,
            }
        );
        Instruction[] all =
        [
            .. Locking(Monitor.Enter),
            .. code,
            store,
            Create(OpCodes.Leave, end),
            .. exit,
            Create(OpCodes.Endfinally),
            end,
            Create(OpCodes.Ret),
        ];
        code.Clear();
        Array.ForEach(all, code.Add);

        Instruction[] Locking(Action<object> call) =>
            method.IsStatic
                ? [Create(OpCodes.Ldtoken, OwnType()), hooks.Call(Type.GetTypeFromHandle), hooks.Call(call)]
                : [Create(OpCodes.Ldarg_0), hooks.Call(call)];
    }

    /// <summary>
    /// Gives a method with runtime async the barriers of a state machine. That has one where an await throws, and one where it completes its
    /// task.
    /// </summary>
    private void EmitAsyncEdge(Instruction original, Instruction copy)
    {
        if (_isAwaiting is null)
        {
            return;
        }

        if (method.Body.ExceptionHandlers.Any(one => one.HandlerStart == original || one.FilterStart == original))
        {
            _code.AddRange([Create(OpCodes.Ldloc, _isAwaiting), hooks.Call(BarrierProbes.ResumeIf), .. SetAwaiting(false)]);
        }

        if (copy.OpCode == OpCodes.Ret)
        {
            Probe(Probes.Point, new("complete the task", false, MetadataType.Void) { Awaits = true, Ordering = Ordering.Library });
        }
    }

    private Instruction[] SetAwaiting(bool value) => [Create(OpCodes.Ldc_I4, value ? 1 : 0), Create(OpCodes.Stloc, _isAwaiting)];

    private void EmitAwaitPoint() =>
        Probe(
            Probes.Point,
            new("await", false, MetadataType.Void)
            {
                Synchronizes = true,
                Awaits = true,
                Ordering = Ordering.Library,
            },
            isAwait: true
        );

    /// <param name="group">An instruction, preceded by its IL prefixes.</param>
    /// <param name="previous">The instruction before that group.</param>
    private void Emit(Instruction[] group, Instruction? previous)
    {
        var instruction = group[^1];
        if (_isAwaiting is not null && instruction.Operand is MethodReference helper && Orderings.IsRuntimeAwait(helper))
        {
            EmitAwaitPoint();
            _code.AddRange([.. SetAwaiting(true), instruction, .. SetAwaiting(false), hooks.Call(BarrierProbes.Resume)]);
        }
        else if (instruction is { OpCode.Code: Code.Call or Code.Callvirt or Code.Newobj, Operand: MethodReference callee })
        {
            EmitCall(group, callee, previous);
        }
        else if (
            instruction is { OpCode.Code: Code.Ldftn, Operand: MethodReference { DeclaringType.IsValueType: false } target }
            && group.Length == 1
            && hooks.Replace(target, target.DeclaringType) is [{ Operand: MethodReference hook }]
        )
        {
            _code.Add(Create(OpCodes.Ldftn, hook));
        }
        else if (CallResults.IsDiscardedTask(previous, instruction) && !IsInLibrary)
        {
            Probe(Probes.Discard, new("discard a task", false, MetadataType.Void));
        }
        else if (instruction.Operand is CallSite { CallingConvention: not MethodCallingConvention.Default } && !IsInLibrary)
        {
            var native = new Accesses.Access("a native function pointer", false, MetadataType.Void);
            EmitNative("native function pointers", native);
            _code.AddRange([LoadSite(native, isAwait: false), Create(OpCodes.Ldc_I4_1), hooks.Call(Probes.Call), .. group]);
        }
        else if (!IsOwnStruct(instruction) && Accesses.OfMemory(instruction, previous) is { } access)
        {
            var aim = _locations?.OfAccess(instruction, previous, access.IsWrite) ?? [];
            _code.AddRange(aim);
            Probe(Probes.Point, access with { Ordering = Orderings.OfMemory(group, access.IsWrite) });
            _code.AddRange(access.IsWrite ? [.. Show(access), .. Tearing(group, access) ?? group] : [.. group, .. Show(access)]);
            _code.AddRange(aim is [] || access.IsWrite ? [] : [hooks.Call(BarrierProbes.Loaded)]);
        }
        else
        {
            _code.AddRange([.. _locations?.OfHolder(instruction) ?? [], .. group]);
        }
    }

    /// <summary>
    /// Returns the instructions that replace a store which may be wider than a word, so that it is made in parts and a reader can see a
    /// torn value. Null for any other instruction.
    /// </summary>
    private Instruction[]? Tearing(Instruction[] group, Accesses.Access access)
    {
        var type = group switch
        {
            [{ Operand: FieldReference field }] => Accesses.Resolve(field.FieldType, field.DeclaringType, null),
            [{ Operand: TypeReference operand }] => operand,
            _ => null,
        };
        if (type is null || type.IsPrimitive || !(type.IsGenericParameter || Accesses.IsStruct(type) == true))
        {
            return null;
        }

        var (store, code) = (group[0], group[0].OpCode.Code);
        var value = Local(type);
        Instruction[] address = code switch
        {
            Code.Stfld or Code.Stsfld =>
            [
                Create(OpCodes.Stloc, value),
                Create(code == Code.Stfld ? OpCodes.Ldflda : OpCodes.Ldsflda, (FieldReference)store.Operand),
            ],
            Code.Initobj => [Create(OpCodes.Ldloca, value), Create(OpCodes.Initobj, type)],
            Code.Stelem_Any => [Create(OpCodes.Stloc, value), Create(OpCodes.Conv_I)],
            _ => [Create(OpCodes.Stloc, value)],
        };
        var hook = typeof(TornWrites).GetMethod(code == Code.Stelem_Any ? nameof(TornWrites.StoreElement) : nameof(TornWrites.Store))!;
        var site = LoadSite(new($"{access.Action} (next part of the struct)", true, MetadataType.Void), isAwait: false);
        return [.. address, Create(OpCodes.Ldloc, value), site, hooks.Call(hook, type)];
    }

    private bool IsOfBaseLibrary(MethodReference callee) =>
        callee.DeclaringType is { IsArray: false, Scope: AssemblyNameReference scope } && hooks.IsBaseLibrary(scope);

    private bool IsOwnStruct(Instruction instruction) =>
        method is { IsConstructor: true, DeclaringType.IsValueType: true }
        && (instruction.Operand as FieldReference)?.DeclaringType.GetElementType() == method.DeclaringType;

    private void EmitCall(Instruction[] group, MethodReference callee, Instruction? previous)
    {
        var constraint = group[0].OpCode == OpCodes.Constrained ? (TypeReference)group[0].Operand : null;
        var space = HookTable.NamespaceOf(callee.DeclaringType);
        var access = Accesses.OfCall(callee, previous);
        if (
            space == "System.Threading.Tasks"
            && callee.DeclaringType.Name is "Task" or "Task`1" or "TaskFactory" or "TaskFactory`1"
            && callee.Parameters.FirstOrDefault(static one => one.ParameterType.Name is "TaskCreationOptions" or "TaskContinuationOptions")
                is { } options
        )
        {
            Beneath(callee, options.Index + 1, () => _code.AddRange([Create(OpCodes.Ldc_I4, ~Escaping), Create(OpCodes.And)]));
        }

        if (constraint is null && callee is { HasThis: true, Name: not ".ctor", DeclaringType.Name: "ConcurrentDictionary`2" })
        {
            Beneath(callee, 0, () => _code.AddRange([Create(OpCodes.Dup), hooks.Call(Probes.Dictionary)]));
        }

        foreach (var factory in Accesses.FactoriesOf(callee))
        {
            Wrap(
                callee,
                factory,
                nameof(Probes.Factory),
                new("publish the factory's result", false, MetadataType.Void) { Synchronizes = true, Ordering = Ordering.Library }
            );
        }

        if (callee is { Name: nameof(Enumerable.SelectMany), DeclaringType.Name: nameof(Enumerable) })
        {
            Wrap(callee, callee.Parameters[1], nameof(Probes.Selector), new("Enumerable.SelectMany", false, MetadataType.Void));
        }

        if (callee.DeclaringType.FullName is "System.Diagnostics.Debug" or "System.Diagnostics.Trace" or "System.Environment")
        {
            EmitAssertion(callee);
        }

        var named = access ?? new(Accesses.ActionOf(callee), false, MetadataType.Void);
        var isWatched = EmitOperands(group[^1].OpCode.Code, callee, constraint);
        var isOpaque = !IsInLibrary && access is null && IsOfBaseLibrary(callee) && CallOperands.MayShareState(callee);
        MemoryOperands? memory = null;
        if (!IsInLibrary)
        {
            isWatched |= EmitExternal(callee, named);
            memory = constraint is null ? EmitMemory(callee) : null;
            isWatched |= memory is not null;
        }

        var isAimed =
            _locations is not null
            && group[0].OpCode != OpCodes.Tail
            && callee is { HasParameters: true, DeclaringType.FullName: "System.Threading.Volatile" or "System.Threading.Interlocked" };
        if (isAimed)
        {
            Beneath(callee, 1, () => _code.AddRange(_locations!.OfAtomic(callee)));
        }

        if (isWatched)
        {
            var isPoint = access is not null || isOpaque;
            _code.AddRange([LoadSite(named, isAwait: false), Create(OpCodes.Ldc_I4, isPoint ? 1 : 0), hooks.Call(Probes.Call)]);
        }
        else if (access is not null || isOpaque)
        {
            Probe(Probes.Point, named);
        }
        else if (callee.Name is "AwaitUnsafeOnCompleted" or "AwaitOnCompleted")
        {
            EmitAwaitPoint();
        }
        else if (
            space == "System.Runtime.CompilerServices"
            && callee is { Name: "OnCompleted" or "UnsafeOnCompleted", Parameters: [{ ParameterType.Name: "Action" }] }
        )
        {
            _code.Add(hooks.Call(Probes.Guard));
        }

        if (callee is { Name: "Write" or "WriteLine", DeclaringType.FullName: "System.Console" })
        {
            _code.Add(hooks.Call(Probes.ConsoleWrite));
        }

        if (!IsInLibrary && IsOfBaseLibrary(callee))
        {
            EmitProxies(callee);
        }

        _code.AddRange(Orderings.EndsAwait(callee) ? [hooks.Call(BarrierProbes.Resume)] : []);
        var capturesContext = space == "System" && callee is { Name: ".ctor", DeclaringType.Name: "Progress`1" };
        _code.AddRange(capturesContext ? [hooks.Call(ContextHooks.BeginCapture)] : []);
        _code.AddRange(Replacement(group[^1].OpCode.Code, callee, constraint) ?? ThroughStream(callee) ?? group);
        _code.AddRange(capturesContext ? [hooks.Call(ContextHooks.EndCapture)] : []);
        _code.AddRange(isAimed && callee.Name == "Read" ? [hooks.Call(BarrierProbes.Loaded)] : []);
        if (callee is { Name: "Enter" or "TryEnter", DeclaringType.Name: nameof(SpinLock) } && group[0].OpCode != OpCodes.Tail)
        {
            // Its owner may release it while the call spins, which is after the barrier before the call.
            _code.Add(hooks.Call(BarrierProbes.Resume));
        }

        _code.AddRange(access is null || group[0].OpCode == OpCodes.Tail ? [] : Show(access));
        var hasChanged = memory is { IsWriting: true } || (isOpaque && callee.Name.StartsWith("set_", StringComparison.Ordinal));
        if (hasChanged && group[0].OpCode != OpCodes.Tail)
        {
            // Add a preemption point after the write: the next reader, such as string formatting, may have none before it.
            Probe(Probes.Point, named with { Action = $"continue after {named.Action}" });
        }
    }

    /// <summary>
    /// Emits a probe before a call of <c>Assert</c>, <c>Fail</c> or <c>FailFast</c>, so that a failure ends the run instead of the process.
    /// </summary>
    private void EmitAssertion(MethodReference callee)
    {
        if (callee.Name is not ("Assert" or "Fail" or "FailFast"))
        {
            return;
        }

        var locals = method.Body.Variables.Count;
        var message = callee.Parameters.FirstOrDefault(static one => one.ParameterType.MetadataType == MetadataType.String);
        Beneath(callee, 0, () =>
            _code.AddRange([
                callee.Name == "Assert" ? Create(OpCodes.Ldloc, method.Body.Variables[locals]) : Create(OpCodes.Ldc_I4_0),
                message is null ? Create(OpCodes.Ldnull) : Create(OpCodes.Ldloc, method.Body.Variables[locals + message.Index]),
                hooks.Call(Probes.Assert),
            ])
        );
    }

    /// <summary>
    /// Emits the probe that reports a call of code that cannot be rewritten. Returns whether the race detector watches the file or library
    /// that it uses.
    /// </summary>
    private bool EmitExternal(MethodReference callee, Accesses.Access access)
    {
        if (ExternalCalls.LibraryOf(callee, hooks) is { } library)
        {
            EmitNative($"the native library {library}", access);
            return true;
        }

        if (ExternalCalls.LeavesProcess(callee))
        {
            Probe(Probes.External, access);
        }
        else if (ExternalCalls.NameInFSharp(callee) is { } name)
        {
            Probe(Probes.FSharpCall, access with { Action = name });
        }
        else if (ExternalCalls.MayCompileRegex(callee))
        {
            _code.Add(hooks.Call(Probes.Compiled));
        }
        else if (ExternalCalls.GeneratesCode(callee))
        {
            Probe(Probes.Generated, access);
        }

        if (ExternalCalls.UseOfFile(callee) is not Use.None and var use)
        {
            Beneath(callee, 1, () => _code.AddRange([Create(OpCodes.Dup), Create(OpCodes.Ldc_I4, (int)use), hooks.Call(Probes.File)]));
            return true;
        }

        return false;
    }

    private void EmitNative(string name, Accesses.Access access)
    {
        Probe(Probes.External, access);
        _code.AddRange([Create(OpCodes.Ldstr, name), hooks.Call(Probes.Native)]);
    }

    /// <summary>Shows the race detector the arrays and spans that a call of the base library uses. Returns null for none.</summary>
    private MemoryOperands? EmitMemory(MethodReference callee)
    {
        if (!IsOfBaseLibrary(callee) || new MemoryOperands(callee, hooks) is not { Positions.Length: > 0 } operands)
        {
            return null;
        }

        var locals = method.Body.Variables.Count;
        Beneath(callee, 0, () => _code.AddRange(operands.Emit([.. method.Body.Variables.Skip(locals)], Local)));
        return operands;
    }

    /// <summary>
    /// Emits probes that tell the race detector which objects a call of the base library uses. Returns false if it uses none.
    /// </summary>
    private bool EmitOperands(Code code, MethodReference callee, TypeReference? constraint)
    {
        var owner = callee.DeclaringType;
        if (!IsOfBaseLibrary(callee))
        {
            return false;
        }

        var operands = CallOperands.Of(callee, isVirtual: code == Code.Callvirt).ToList();
        var variable = default(TypeReference);
        if (operands is [(CallOperands.Receiver, _), ..] && (constraint is not null || code == Code.Call))
        {
            var type = constraint ?? owner;
            var isView = callee.Name == "MoveNext" || type.Name.StartsWith("AlternateLookup", StringComparison.Ordinal);
            var isStruct = type.IsGenericParameter ? null : Accesses.IsStruct(type);
            variable = (isStruct == true && isView) || (type.IsGenericParameter && owner.Namespace != "System") ? type : null;
            if (variable is null && (constraint is not null || isStruct != false))
            {
                operands.RemoveAt(0);
            }
        }

        if (operands.Count == 0)
        {
            return false;
        }

        var first = Math.Max(0, operands[0].Position);
        var locals = method.Body.Variables.Count - first;
        Beneath(callee, first, () => operands.ForEach(Emit));
        return true;

        void Emit((int Position, string Member) operand)
        {
            var local = operand.Position == CallOperands.Receiver ? null : method.Body.Variables[locals + operand.Position];
            _code.Add(local is null ? Create(OpCodes.Dup) : Create(OpCodes.Ldloc, local));
            _code.AddRange(
                local?.VariableType is { IsValueType: true } or GenericParameter ? [Create(OpCodes.Box, local.VariableType)] : []
            );
            _code.Add(Create(OpCodes.Ldstr, operand.Member));
            _code.Add(
                local is null && variable is not null
                    ? hooks.Call(typeof(Probes).GetMethod(nameof(Probes.Variable))!, variable)
                    : hooks.Call(Probes.Operand)
            );
        }
    }

    /// <summary>
    /// Redirects a <c>JsonSerializer</c> call that takes a pipe to the overload for a stream; null for other calls. The serializer is not
    /// rewritten, so it cannot accept the rewritten pipe types.
    /// </summary>
    private Instruction[]? ThroughStream(MethodReference callee)
    {
        var pipe = callee.DeclaringType.Name == "JsonSerializer" ? callee.Parameters.FirstOrDefault()?.ParameterType : null;
        if (pipe?.Name is not ("PipeWriter" or "PipeReader"))
        {
            return null;
        }

        var stream = method.Module.ImportReference(typeof(Stream));
        var adapter = new MethodReference("AsStream", stream, pipe)
        {
            HasThis = true,
            Parameters = { new(method.Module.TypeSystem.Boolean) },
        };
        Beneath(callee, 1, () => _code.AddRange([Create(OpCodes.Ldc_I4_1), Create(OpCodes.Callvirt, adapter)]));
        var open = callee.GetElementMethod();
        var twin = new MethodReference(open.Name, open.ReturnType, open.DeclaringType) { Parameters = { new(stream) } };
        open.GenericParameters.ToList().ForEach(one => twin.GenericParameters.Add(new(one.Name, twin)));
        open.Parameters.Skip(1).ToList().ForEach(one => twin.Parameters.Add(new(one.ParameterType)));
        if (callee is not GenericInstanceMethod generic)
        {
            return [Create(OpCodes.Call, twin)];
        }

        var instance = new GenericInstanceMethod(twin);
        generic.GenericArguments.ToList().ForEach(instance.GenericArguments.Add);
        return [Create(OpCodes.Call, instance)];
    }

    /// <summary>Emits code that replaces each collection among the arguments as <see cref="SteppedCollections"/> says.</summary>
    private void EmitProxies(MethodReference callee)
    {
        foreach (var parameter in CallOperands.CollectionsOf(callee))
        {
            var types = ((GenericInstanceType)Accesses.Resolve(parameter.ParameterType, callee.DeclaringType, callee)).GenericArguments;
            var proxy = typeof(SteppedCollections).GetMethod(
                types.Count == 1 ? nameof(SteppedCollections.Sequence) : nameof(SteppedCollections.Map)
            )!;
            var step = new Accesses.Access($"{Accesses.ActionOf(callee)} calls the dictionary", false, MetadataType.Void)
            {
                Synchronizes = true,
                Ordering = Ordering.Library,
            };
            var site = LoadSite(step, isAwait: false);
            Beneath(callee, parameter.Index + 1, () => _code.AddRange([site, hooks.Call(proxy, [.. types])]));
        }
    }

    /// <summary>Emits code that replaces a delegate argument by the wrapper that a probe returns for it.</summary>
    private void Wrap(MethodReference callee, ParameterDefinition factory, string probe, Accesses.Access access)
    {
        var types = ((GenericInstanceType)Accesses.Resolve(factory.ParameterType, callee.DeclaringType, callee)).GenericArguments;
        var wrapper = typeof(Probes).GetMethods().Single(one => one.Name == probe && one.GetGenericArguments().Length == types.Count);
        var site = LoadSite(access, isAwait: false);
        Beneath(callee, factory.Index + 1, () => _code.AddRange([site, hooks.Call(wrapper, [.. types])]));
    }

    private Instruction[]? Replacement(Code code, MethodReference callee, TypeReference? constraint)
    {
        var isHash = callee is { Name: nameof(GetHashCode), HasParameters: false, DeclaringType.FullName: "System.Object" };
        if (constraint is not null)
        {
            return isHash && constraint.Name is not ("Span`1" or "ReadOnlySpan`1")
                    ? [hooks.Call(typeof(EntropyHooks).GetMethod(nameof(EntropyHooks.OfVariable))!, constraint)]
                : constraint.Name == nameof(CancellationTokenRegistration) ? hooks.Replace(callee, constraint)
                : null;
        }

        if (code == Code.Call && isHash)
        {
            return [hooks.Call(EntropyHooks.Identity.GetHashCode)];
        }

        if (
            code == Code.Call
            && callee is { Name: nameof(SynchronizationContext.Post), DeclaringType.Name: nameof(SynchronizationContext) }
        )
        {
            return [hooks.Call(ContextHooks.PostToPool)];
        }

        // Do not hook a call to the base class: the hook would call this method again.
        var isOfBase =
            code == Code.Call
            && (
                callee.Name == ".ctor"
                || (method.IsVirtual && callee.Name == method.Name && callee.DeclaringType.Name == nameof(WaitHandle))
            );
        return isOfBase ? null : hooks.Replace(callee, callee.DeclaringType);
    }

    /// <summary>
    /// Emits code that moves a call's arguments, from the given position on, from the stack into locals. The code of <c>emit</c> follows,
    /// and finds the preceding operand on top of the stack. Then the arguments are loaded again.
    /// </summary>
    private void Beneath(MethodReference callee, int position, Action emit)
    {
        var locals = callee
            .Parameters.Skip(position)
            .Select(one => Local(Accesses.Resolve(one.ParameterType, callee.DeclaringType, callee)))
            .ToArray();
        _code.AddRange(locals.Select(static local => Create(OpCodes.Stloc, local)).Reverse());
        emit();
        _code.AddRange(locals.Select(static local => Create(OpCodes.Ldloc, local)));
    }

    private VariableDefinition Local(TypeReference type)
    {
        method.Body.Variables.Add(new(type));
        return method.Body.Variables[^1];
    }

    private void Probe(Delegate probe, Accesses.Access access, bool isAwait = false) =>
        _code.AddRange([LoadSite(access, isAwait), hooks.Call(probe)]);

    private Instruction LoadSite(Accesses.Access access, bool isAwait)
    {
        // Give no source line to an async method's generated exception handler. It would get the line of the last statement, which may
        // never have run.
        var line = access.Action.EndsWith("MethodBuilder.SetException", StringComparison.Ordinal) ? null : _line;
        var site = new Site(access.Action, Name, line?.Document.Url, line?.StartLine ?? 0)
        {
            Function = Function,
            IsAwait = isAwait,
            IsAsserted = _isAsserted,
            IsPause = _isPause,
            Ordering = access.Ordering,
            IsFlag = access.Value == MetadataType.Boolean,
        };
        return Create(OpCodes.Ldc_I4, register(site, access.Traits).Value);
    }

    /// <summary>
    /// Returns the instructions that record the value on top of the stack in the run's trace; none if the trace cannot show its type.
    /// </summary>
    private Instruction[] Show(Accesses.Access access) =>
        access.Value switch
        {
            >= MetadataType.Boolean and <= MetadataType.UInt64 =>
            [
                Create(OpCodes.Dup),
                Create(access.Value == MetadataType.UInt32 ? OpCodes.Conv_U8 : OpCodes.Conv_I8),
                hooks.Call(Probes.Number),
            ],
            MetadataType.Class or MetadataType.Object or MetadataType.String or MetadataType.Array =>
            [
                Create(OpCodes.Dup),
                hooks.Call(Probes.Reference),
            ],
            _ => [],
        };
}
