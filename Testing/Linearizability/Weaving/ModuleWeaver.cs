using System.Runtime.CompilerServices;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Weaving;

/// <summary>Rewrites a module, so that its threads run under the scheduler. Types and members keep their names and their order.</summary>
/// <param name="module">The module.</param>
/// <param name="register">Assigns an id to a site: an instruction before which threads can switch.</param>
internal sealed class ModuleWeaver(ModuleDefinition module, Func<Site, SiteTraits, SiteId> register)
{
    public const string ModuleType = "<Module>";

    private readonly HookTable _hooks = new(module);

    /// <param name="inheritsStatics">
    /// Whether static fields start with the values that they have in the original assembly, which stays loaded.
    /// </param>
    /// <param name="isUsers">Whether the module is the user's own code, whose statements and polling loops are observed.</param>
    public void Weave(bool inheritsStatics, bool isUsers)
    {
        var access = new CustomAttribute(module.ImportReference(typeof(IgnoresAccessChecksToAttribute).GetConstructors()[0]));
        access.ConstructorArguments.Add(new(module.TypeSystem.String, typeof(Probes).Assembly.GetName().Name));
        module.Assembly.CustomAttributes.Add(access);
        var mayPoll = isUsers || module.GetTypeReferences().Any(static type => FailedAssertions.IsFramework(type.Namespace));
        foreach (var type in module.GetTypes().Where(static type => !CountsCoverage(type) && type.Name != "<PrivateImplementationDetails>"))
        {
            // The static constructor of the module calls its initializers. What they register belongs to the initial state too.
            var tracks = inheritsStatics && (type.Name == ModuleType || EnsureStaticConstructor(type));
            foreach (var method in type.Methods.Where(static method => method.HasBody))
            {
                if (mayPoll)
                {
                    PollingLoops.Instrument(method, () => _hooks.Call(Probes.AttemptFailed), () => _hooks.Call(Probes.AttemptPassed));
                }

                new MethodWeaver(method, _hooks, register).Weave(tracks, isUsers);
            }
        }

        foreach (var initializer in module.GetTypes().Where(CountsCoverage).Select(static type => type.GetStaticConstructor()))
        {
            if (initializer is not null)
            {
                Detach(initializer.Body);
            }
        }

        foreach (
            var type in module
                .GetTypeReferences()
                .Where(static type =>
                    type.FullName is "System.HashCode" or "System.Runtime.CompilerServices.YieldAwaitable" or "System.Timers.Timer"
                )
        )
        {
            type.Name = type.Name == "Timer" ? nameof(ComponentTimer) : type.Name;
            type.Namespace = typeof(Probes).Namespace;
            type.Scope = access.AttributeType.Scope;
        }
    }

    /// <summary>
    /// Ensures that a type with static fields has a static constructor, at whose end the fields' initial state is captured. Returns false
    /// if the type has no static constructor and needs none, or was added by the compiler or a coverage collector.
    /// </summary>
    public static bool EnsureStaticConstructor(TypeDefinition type)
    {
        if (type.Name.StartsWith('<') || CountsCoverage(type))
        {
            return false;
        }

        if (
            type.GetStaticConstructor() is null
            && type.Fields.Any(static one => one is { IsStatic: true, IsInitOnly: false, IsLiteral: false })
        )
        {
            const MethodAttributes Kind =
                MethodAttributes.Private | MethodAttributes.Static | MethodAttributes.SpecialName | MethodAttributes.RTSpecialName;
            type.Methods.Add(new(".cctor", Kind, type.Module.TypeSystem.Void));
            type.Methods[^1].Body.GetILProcessor().Emit(OpCodes.Ret);
        }

        return type.GetStaticConstructor() is not null;
    }

    /// <summary>
    /// Whether a coverage collector has added the type. Its counters must neither cause thread switches nor be reset between runs.
    /// </summary>
    private static bool CountsCoverage(TypeDefinition type) =>
        HookTable.NamespaceOf(type).Split('.') is ["Coverlet", ..] or ["Microsoft", "CodeCoverage", ..] or ["AltCover", ..];

    /// <summary>
    /// Keeps the execution context from the threads and timers that a collector starts to flush its counters. With the context of a
    /// controlled thread, they would look like work that has escaped from the scheduler.
    /// </summary>
    private void Detach(MethodBody body)
    {
        body.SimplifyMacros();
        var suppress = _hooks.Call(Probes.SuppressFlow);
        var flow = new VariableDefinition(((MethodReference)suppress.Operand).ReturnType);
        body.Variables.Add(flow);
        var code = body.GetILProcessor();
        foreach (var exit in body.Instructions.Where(static one => one.OpCode == OpCodes.Ret).ToArray())
        {
            // Branches lead to this instruction, so it becomes the first of the new ones.
            (exit.OpCode, exit.Operand) = (OpCodes.Ldloc, flow);
            code.InsertAfter(exit, Instruction.Create(OpCodes.Ret));
            code.InsertAfter(exit, _hooks.Call(Probes.RestoreFlow));
        }

        body.Instructions.Insert(0, suppress);
        body.Instructions.Insert(1, Instruction.Create(OpCodes.Stloc, flow));
    }
}
