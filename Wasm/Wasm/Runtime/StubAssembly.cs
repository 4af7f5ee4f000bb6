using System.Globalization;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// The assembly that contains the stubs between the host and guests. There is one stub per delegate type of the host program, so their
/// number is bounded, and the assembly need not be collectible.
/// </summary>
internal static class StubAssembly
{
    private static readonly Lock Lock = new();
    private static readonly ModuleBuilder Module = NewModule("Wetware.Wasm.Stubs", AssemblyBuilderAccess.Run);
    private static int _count;

    /// <summary>Creates a dynamic module that can use the internals of this assembly, and of others.</summary>
    public static ModuleBuilder NewModule(string name, AssemblyBuilderAccess access, params Assembly[] others)
    {
        var constructor = typeof(IgnoresAccessChecksToAttribute).GetConstructors()[0];
        var grants = others
            .Append(typeof(StubAssembly).Assembly)
            .Select(used => new CustomAttributeBuilder(constructor, [used.GetName().Name]));
        var assembly = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName(name), access, grants);
        return assembly.DefineDynamicModule(name);
    }

    /// <summary>Emits the stub for a delegate type, which may be internal to its assembly.</summary>
    public static MethodInfo Emit(string purpose, Type delegateType, Type result, Type[] parameters, Action<ILGenerator> body)
    {
        var module = delegateType.IsVisible ? Module : NewModule("Wetware.Wasm.Stubs", AssemblyBuilderAccess.Run, delegateType.Assembly);
        lock (Lock)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"{purpose}{_count++}");
            var type = module.DefineType(name, TypeAttributes.Sealed | TypeAttributes.Abstract);
            var method = type.DefineMethod(purpose, MethodAttributes.Static | MethodAttributes.Public, result, parameters);
            method.SetImplementationFlags(MethodImplAttributes.AggressiveOptimization);
            body(method.GetILGenerator());
            return type.CreateType().GetMethod(purpose)!;
        }
    }
}
