//! The parts of the chart's init script. `scripts/chart-digests` writes this file.

use super::script::{Part, Step, part};

/// The script in a `ConfigMap`, of the charts 26 to 31.
#[rustfmt::skip]
pub(super) const MOUNTED: &[Part] = &[
    part(Step::Helpers, 54, 0x2f115eea_e21bc491_ebb45f28_d9c50b19),
    part(Step::Helpers, 55, 0x50ef5c45_37b19b7b_d00cab35_854cd242),
    part(Step::DefineExternal, 29, 0x7dbd6ac4_72a1f524_7bff61e2_80c22e6c),
    part(Step::DefineTls, 51, 0x3a9f19a9_4b2e8cd1_314c0221_eeaebc9b),
    part(Step::DefineTls, 51, 0x569aa454_04eaa73a_2207b4a3_5d89120e),
    part(Step::DefineTls, 51, 0xb58286fd_bdb49b03_15e59937_6e511e07),
    part(Step::DefineTls, 57, 0xa05ed1b1_ed17cd97_911ef784_ad0c9c0c),
    part(Step::DefineTls, 57, 0xa95d1ca6_bb8586dd_02534525_c9d09dff),
    part(Step::DefineTls, 57, 0xbcfa0562_f3fa7e3d_908f9784_33afa97d),
    part(Step::OpenSasl, 1, 0x365dd370_c5fd057f_4cbfe728_6fcf5938),
    part(Step::BrokerPassword, 1, 0x1240512b_06ed6b33_6c4880f6_0c31edaa),
    part(Step::BrokerSecret, 1, 0x6e793dfc_de2d2722_9d1783c5_dac9dabf),
    part(Step::ControllerPassword, 1, 0x62e566f6_30044ad7_2e0ed0de_baf2c5c0),
    part(Step::ControllerSecret, 1, 0x25912076_9e9b3d7b_6fef664c_91508d58),
    part(Step::ClientPasswords, 4, 0x3a7374fd_0172c506_c8cccc3f_ca8d477c),
    part(Step::ClientPasswords, 4, 0xbe3502a8_0a9fc2aa_636e0da6_6fac4024),
    part(Step::CloseSasl, 1, 0x412ca345_ccf75bf9_c0806bce_695be8de),
    part(Step::Identity, 16, 0xe4a71001_4d59408e_d70024ea_3b6d816d),
    part(Step::Advertise, 1, 0xcfcb47ec_855b1286_17cfbfa0_95025e78),
    part(Step::External, 3, 0x2ab029c6_491a24dd_f48ae176_6fc95b04),
    part(Step::Tls, 1, 0xe0224a4c_a9285301_a0196a02_003faa0f),
    part(Step::Sasl, 1, 0xfe4dbc86_1c0dd476_56fb4355_3e481214),
    part(Step::Finish, 3, 0xe83f5de3_5695f264_a211e3d2_68f0febb),
];

/// The script in the arguments of the init container, of chart 32.
#[rustfmt::skip]
pub(super) const INLINE: &[Part] = &[
    part(Step::Helpers, 1, 0xf0542d36_39903f06_6e433e84_8e219e36),
    part(Step::DefineExternal, 29, 0x0328738e_b382c876_9a19f53d_8b5595e6),
    part(Step::DefineTls, 48, 0x5e8057c0_08df4fb9_4255a89c_a1650317),
    part(Step::DefineTls, 52, 0x2de186b1_d0efac56_88bbed42_78417276),
    part(Step::OpenSasl, 1, 0x365dd370_c5fd057f_4cbfe728_6fcf5938),
    part(Step::BrokerPassword, 1, 0x9ccb5208_89164bda_b33abdd6_b8ed89de),
    part(Step::BrokerSecret, 1, 0x0226f162_cfb8c587_47a0b40e_5dccadc5),
    part(Step::ControllerPassword, 1, 0x474e3390_10b02476_a6c11a5d_c484a3c5),
    part(Step::ControllerSecret, 1, 0x41227086_7266e343_fe36cde5_f645a0ae),
    part(Step::ClientPasswords, 4, 0x0059d033_cd1872cf_ad3ccff1_4f761780),
    part(Step::CloseSasl, 1, 0x412ca345_ccf75bf9_c0806bce_695be8de),
    part(Step::Identity, 15, 0x4199a6e3_848b8cf3_f6ff0ff3_4a339e0c),
    part(Step::Advertise, 1, 0x39d333ca_2ac6fd54_a7b9466d_38ba6336),
    part(Step::External, 1, 0x7c8ff7c8_aa8ab561_cab66b09_6a0f2ed9),
    part(Step::Tls, 1, 0xe0224a4c_a9285301_a0196a02_003faa0f),
    part(Step::Sasl, 19, 0x83cfcc90_6b232571_712b6346_90e9049e),
    part(Step::Finish, 3, 0x64ee13f7_2eb68e24_2110b167_8a49a78f),
];
