using System.Runtime.CompilerServices;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Weaving;

/// <summary>Rewrites a module, so that its threads run under the scheduler. Types and members keep their names and their order.</summary>
/// <param name="module">The module.</param>
/// <param name="register">Numbers a site.</param>
internal sealed class ModuleWeaver(ModuleDefinition module, Func<Site, SiteTraits, SiteId> register)
{
    private readonly HookTable _hooks = new(module);

    /// <param name="inheritsStatics">Whether static fields start with the values that they have outside the sandbox.</param>
    public void Weave(bool inheritsStatics)
    {
        var access = new CustomAttribute(module.ImportReference(typeof(IgnoresAccessChecksToAttribute).GetConstructors()[0]));
        access.ConstructorArguments.Add(new(module.TypeSystem.String, typeof(Probes).Assembly.GetName().Name));
        module.Assembly.CustomAttributes.Add(access);
        foreach (var type in module.GetTypes())
        {
            var inherits =
                inheritsStatics
                && !type.Name.StartsWith('<')
                && type.Fields.Any(static field => field is { IsStatic: true, IsInitOnly: false, IsLiteral: false });
            if (inherits && type.GetStaticConstructor() is null)
            {
                const MethodAttributes Kind =
                    MethodAttributes.Private | MethodAttributes.Static | MethodAttributes.SpecialName | MethodAttributes.RTSpecialName;
                type.Methods.Add(new(".cctor", Kind, module.TypeSystem.Void));
                type.Methods[^1].Body.GetILProcessor().Emit(OpCodes.Ret);
            }

            foreach (var method in type.Methods.Where(static method => method.HasBody))
            {
                new MethodWeaver(method, _hooks, register).Weave(inherits);
            }
        }

        foreach (
            var type in module
                .GetTypeReferences()
                .Where(static type => type.FullName is "System.HashCode" or "System.Runtime.CompilerServices.YieldAwaitable")
        )
        {
            type.Namespace = typeof(Probes).Namespace;
            type.Scope = access.AttributeType.Scope;
        }
    }
}
