#pragma warning disable IDE0130 // The compiler looks for it in this namespace.
namespace System.Runtime.CompilerServices;

/// <summary>Says whether the compiler uses runtime async for one method, whatever the project says.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class RuntimeAsyncMethodGenerationAttribute(bool isOn) : Attribute
{
    public bool IsOn => isOn;
}
