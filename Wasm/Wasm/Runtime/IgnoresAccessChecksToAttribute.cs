namespace System.Runtime.CompilerServices;

/// <summary>
/// The runtime recognises this attribute by its name: an assembly that has it can use the internals of the named assembly.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
internal sealed class IgnoresAccessChecksToAttribute(string assemblyName) : Attribute
{
    public string AssemblyName { get; } = assemblyName;
}
