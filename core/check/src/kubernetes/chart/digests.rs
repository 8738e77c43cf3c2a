//! The parts of the chart's init script. `scripts/chart-digests` writes this file.

use super::script::{ScriptStep, StepVariant, part};

/// The script in a `ConfigMap`, of the charts 26 to 31.
#[rustfmt::skip]
pub(super) const MOUNTED: &[StepVariant] = &[
    part(ScriptStep::Helpers, 54, 0x2f11_5eea_e21b_c491_ebb4_5f28_d9c5_0b19),
    part(ScriptStep::Helpers, 55, 0x50ef_5c45_37b1_9b7b_d00c_ab35_854c_d242),
    part(ScriptStep::DefineExternal, 29, 0x7dbd_6ac4_72a1_f524_7bff_61e2_80c2_2e6c),
    part(ScriptStep::DefineTls, 51, 0x3a9f_19a9_4b2e_8cd1_314c_0221_eeae_bc9b),
    part(ScriptStep::DefineTls, 51, 0x569a_a454_04ea_a73a_2207_b4a3_5d89_120e),
    part(ScriptStep::DefineTls, 51, 0xb582_86fd_bdb4_9b03_15e5_9937_6e51_1e07),
    part(ScriptStep::DefineTls, 57, 0xa05e_d1b1_ed17_cd97_911e_f784_ad0c_9c0c),
    part(ScriptStep::DefineTls, 57, 0xa95d_1ca6_bb85_86dd_0253_4525_c9d0_9dff),
    part(ScriptStep::DefineTls, 57, 0xbcfa_0562_f3fa_7e3d_908f_9784_33af_a97d),
    part(ScriptStep::OpenSasl, 1, 0x365d_d370_c5fd_057f_4cbf_e728_6fcf_5938),
    part(ScriptStep::BrokerPassword, 1, 0x1240_512b_06ed_6b33_6c48_80f6_0c31_edaa),
    part(ScriptStep::BrokerSecret, 1, 0x6e79_3dfc_de2d_2722_9d17_83c5_dac9_dabf),
    part(ScriptStep::ControllerPassword, 1, 0x62e5_66f6_3004_4ad7_2e0e_d0de_baf2_c5c0),
    part(ScriptStep::ControllerSecret, 1, 0x2591_2076_9e9b_3d7b_6fef_664c_9150_8d58),
    part(ScriptStep::ClientPasswords, 4, 0x3a73_74fd_0172_c506_c8cc_cc3f_ca8d_477c),
    part(ScriptStep::ClientPasswords, 4, 0xbe35_02a8_0a9f_c2aa_636e_0da6_6fac_4024),
    part(ScriptStep::CloseSasl, 1, 0x412c_a345_ccf7_5bf9_c080_6bce_695b_e8de),
    part(ScriptStep::Identity, 16, 0xe4a7_1001_4d59_408e_d700_24ea_3b6d_816d),
    part(ScriptStep::Advertise, 1, 0xcfcb_47ec_855b_1286_17cf_bfa0_9502_5e78),
    part(ScriptStep::External, 3, 0x2ab0_29c6_491a_24dd_f48a_e176_6fc9_5b04),
    part(ScriptStep::Tls, 1, 0xe022_4a4c_a928_5301_a019_6a02_003f_aa0f),
    part(ScriptStep::Sasl, 1, 0xfe4d_bc86_1c0d_d476_56fb_4355_3e48_1214),
    part(ScriptStep::Finish, 3, 0xe83f_5de3_5695_f264_a211_e3d2_68f0_febb),
];

/// The script in the arguments of the init container, of chart 32.
#[rustfmt::skip]
pub(super) const INLINE: &[StepVariant] = &[
    part(ScriptStep::Helpers, 1, 0xf054_2d36_3990_3f06_6e43_3e84_8e21_9e36),
    part(ScriptStep::DefineExternal, 29, 0x0328_738e_b382_c876_9a19_f53d_8b55_95e6),
    part(ScriptStep::DefineTls, 48, 0x5e80_57c0_08df_4fb9_4255_a89c_a165_0317),
    part(ScriptStep::DefineTls, 52, 0x2de1_86b1_d0ef_ac56_88bb_ed42_7841_7276),
    part(ScriptStep::OpenSasl, 1, 0x365d_d370_c5fd_057f_4cbf_e728_6fcf_5938),
    part(ScriptStep::BrokerPassword, 1, 0x9ccb_5208_8916_4bda_b33a_bdd6_b8ed_89de),
    part(ScriptStep::BrokerSecret, 1, 0x0226_f162_cfb8_c587_47a0_b40e_5dcc_adc5),
    part(ScriptStep::ControllerPassword, 1, 0x474e_3390_10b0_2476_a6c1_1a5d_c484_a3c5),
    part(ScriptStep::ControllerSecret, 1, 0x4122_7086_7266_e343_fe36_cde5_f645_a0ae),
    part(ScriptStep::ClientPasswords, 4, 0x0059_d033_cd18_72cf_ad3c_cff1_4f76_1780),
    part(ScriptStep::CloseSasl, 1, 0x412c_a345_ccf7_5bf9_c080_6bce_695b_e8de),
    part(ScriptStep::Identity, 15, 0x4199_a6e3_848b_8cf3_f6ff_0ff3_4a33_9e0c),
    part(ScriptStep::Advertise, 1, 0x39d3_33ca_2ac6_fd54_a7b9_466d_38ba_6336),
    part(ScriptStep::External, 1, 0x7c8f_f7c8_aa8a_b561_cab6_6b09_6a0f_2ed9),
    part(ScriptStep::Tls, 1, 0xe022_4a4c_a928_5301_a019_6a02_003f_aa0f),
    part(ScriptStep::Sasl, 19, 0x83cf_cc90_6b23_2571_712b_6346_90e9_049e),
    part(ScriptStep::Finish, 3, 0x64ee_13f7_2eb6_8e24_2110_b167_8a49_a78f),
];
