using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Hooks that add a suffix to the name of a dynamic type if an earlier run of the test has defined that name. A dynamic module keeps its
/// types between runs, but the static fields that cache them are reset. So a proxy library defines the same type again, which would
/// otherwise throw.
/// </summary>
internal static class EmitHooks
{
    /// <summary>For each name in a module, the last run that has defined it, and the number of earlier runs that did.</summary>
    private static readonly ConditionalWeakTable<ModuleBuilder, Dictionary<string, (VirtualHost Run, int Earlier)>> s_names = [];

    [Replaces]
    public static TypeBuilder DefineType(ModuleBuilder module, string name) => module.DefineType(Unused(module, name));

    [Replaces]
    public static TypeBuilder DefineType(ModuleBuilder module, string name, TypeAttributes kind) =>
        module.DefineType(Unused(module, name), kind);

    [Replaces]
    public static TypeBuilder DefineType(ModuleBuilder module, string name, TypeAttributes kind, Type? parent) =>
        module.DefineType(Unused(module, name), kind, parent);

    [Replaces]
    public static TypeBuilder DefineType(ModuleBuilder module, string name, TypeAttributes kind, Type? parent, Type[]? interfaces) =>
        module.DefineType(Unused(module, name), kind, parent, interfaces);

    [Replaces]
    public static TypeBuilder DefineType(ModuleBuilder module, string name, TypeAttributes kind, Type? parent, int size) =>
        module.DefineType(Unused(module, name), kind, parent, size);

    [Replaces]
    public static TypeBuilder DefineType(ModuleBuilder module, string name, TypeAttributes kind, Type? parent, PackingSize packing) =>
        module.DefineType(Unused(module, name), kind, parent, packing);

    [Replaces]
    public static TypeBuilder DefineType(
        ModuleBuilder module,
        string name,
        TypeAttributes kind,
        Type? parent,
        PackingSize packing,
        int size
    ) => module.DefineType(Unused(module, name), kind, parent, packing, size);

    [Replaces]
    public static EnumBuilder DefineEnum(ModuleBuilder module, string name, TypeAttributes kind, Type underlying) =>
        module.DefineEnum(Unused(module, name), kind, underlying);

    /// <summary>
    /// Returns a type name that no earlier run has used. A name that is defined twice in one run gives the same result, so the duplicate
    /// throws as it would without the hooks.
    /// </summary>
    private static string Unused(ModuleBuilder module, string name)
    {
        if (ControlledThread.Current?.Scheduler.Host is not { } run || string.IsNullOrEmpty(name))
        {
            return name;
        }

        var names = s_names.GetOrCreateValue(module);
        var earlier = names.TryGetValue(name, out var last) ? last.Earlier + (last.Run == run ? 0 : 1) : 0;
        names[name] = (run, earlier);
        return earlier == 0 ? name : $"{name}_run{earlier}";
    }
}
