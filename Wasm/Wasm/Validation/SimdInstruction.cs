using System.Reflection;

namespace Wetware.Wasm.Validation;

/// <summary>
/// A vector instruction: its method, its type, and the number of lanes that its lane immediate can select (0: it has none).
/// </summary>
internal sealed record SimdInstruction(MethodInfo Method, ValType[] Parameters, ValType Result, int Lanes);
