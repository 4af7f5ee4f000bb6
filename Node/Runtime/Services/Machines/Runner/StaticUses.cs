using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// The static fields that a method of an application's state machine uses. They are found in its IL, and in the IL of the application's
/// methods that it calls. Without IL, as under Native AOT, there are none.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = StateVariants.Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = StateVariants.Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = StateVariants.Trimmed)]
internal sealed class StaticUses
{
    /// <summary>The most methods whose IL is read. It ends the search when a machine calls into a large package.</summary>
    private const int MethodsMax = 256;

    private readonly List<MethodBase> _methods = [];
    private readonly List<Type> _changedCollections = [];

    /// <param name="machine">The type of the machine.</param>
    /// <param name="name">The name of the method, which can have overloads and overrides.</param>
    public StaticUses(Type machine, string name)
    {
        for (var type = machine; type is not null && !StateVariants.IsOfLibrary(type); type = type.BaseType)
        {
            _methods.AddRange(type.GetMethods(StateVariants.Declared).Where(method => method.Name.Split('.')[^1] == name));
        }

        var codes = typeof(OpCodes).GetFields().Select(static one => (OpCode)one.GetValue(null)!).ToDictionary(static code => code.Value);
        for (var i = 0; i < Math.Min(_methods.Count, MethodsMax); i++)
        {
            try
            {
                Scan(_methods[i], codes);
            }
            catch (Exception)
            {
                // The method has no IL, or refers to an assembly that is not installed.
            }
        }
    }

    public List<FieldInfo> Read { get; } = [];

    public List<FieldInfo> Assigned { get; } = [];

    /// <summary>Whether the method adds to or clears any collection of the given collection's type.</summary>
    public bool MayChange(object collection) => _changedCollections.Exists(type => type.IsInstanceOfType(collection));

    private static int OperandBytes(OpCode code, byte[] body, int at) =>
        code.OperandType switch
        {
            OperandType.InlineNone => 0,
            OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
            OperandType.InlineVar => 2,
            OperandType.InlineI8 or OperandType.InlineR => 8,
            OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(body, at)),
            _ => 4,
        };

    private void Scan(MethodBase method, Dictionary<short, OpCode> codes)
    {
        const byte TwoBytePrefix = 0xFE;
        var body = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        var ofType = method.DeclaringType?.GetGenericArguments();
        var ofMethod = method.IsGenericMethod ? method.GetGenericArguments() : null;
        for (var at = 0; at < body.Length; )
        {
            var code = codes[body[at] == TwoBytePrefix ? (short)((TwoBytePrefix << 8) | body[at + 1]) : body[at]];
            at += code.Size;
            if (code.OperandType is OperandType.InlineField or OperandType.InlineMethod)
            {
                Note(code, method.Module.ResolveMember(BitConverter.ToInt32(body, at), ofType, ofMethod));
            }

            at += OperandBytes(code, body, at);
        }
    }

    private void Note(OpCode code, MemberInfo? member)
    {
        switch (member)
        {
            case MethodBase { DeclaringType: { } owner } called when StateVariants.IsOfLibrary(owner):
                if (called.Name is "Add" or "TryAdd" or "Enqueue" or "Push" or "set_Item" or "AddRange" or "UnionWith" or "Clear")
                {
                    _changedCollections.Add(owner);
                }

                break;
            case MethodBase called when !_methods.Contains(called):
                _methods.Add(called);
                break;
            case FieldInfo { IsStatic: true, DeclaringType: { } owner } field when !StateVariants.IsOfLibrary(owner):
                (code == OpCodes.Stsfld ? Assigned : Read).Add(field);
                break;
        }
    }
}
